# The members' side of joining by a token.
pkg_check_modules(JANSSON REQUIRED IMPORTED_TARGET jansson)

add_library(join STATIC joining.c record.c sponsor.c successor.c trust_record.c upkeep.c)
target_link_libraries(join PUBLIC base PRIVATE flags config pki replication store PkgConfig::JANSSON)
