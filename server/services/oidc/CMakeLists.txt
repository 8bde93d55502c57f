# Sign-in through a provider of OpenID Connect.
pkg_check_modules(CJOSE REQUIRED IMPORTED_TARGET cjose)
pkg_check_modules(CRYPTO REQUIRED IMPORTED_TARGET libcrypto)
pkg_check_modules(JANSSON REQUIRED IMPORTED_TARGET jansson)
find_package(Threads REQUIRED)

add_library(oidc STATIC
  attempt.c
  author.c
  check.c
  error.c
  id_token.c
  oidc.c
  person.c
  provider.c)
target_include_directories(oidc PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(oidc
  PUBLIC base config PkgConfig::JANSSON
  PRIVATE flags json outbound pki PkgConfig::CJOSE PkgConfig::CRYPTO Threads::Threads)
