# A small CA for the certificates between nodes, and the tokens and passwords of the HTTPS API.
pkg_check_modules(OPENSSL REQUIRED IMPORTED_TARGET openssl)
pkg_check_modules(ARGON2 REQUIRED IMPORTED_TARGET libargon2)

add_library(pki STATIC first_account.c guest.c join_token.c make.c own_files.c password.c pem_file.c pki.c token.c trust.c web_files.c)
target_link_libraries(pki PUBLIC base PRIVATE flags config replication PkgConfig::ARGON2 PkgConfig::OPENSSL)
