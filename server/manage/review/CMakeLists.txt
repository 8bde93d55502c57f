# What settings give clients, what a change alters, and whether it is harmful.
pkg_check_modules(JANSSON REQUIRED IMPORTED_TARGET jansson)
add_library(review STATIC affected.c changes.c clients.c harms.c losses.c naming.c pool_room.c queue_harms.c)
target_link_libraries(review PUBLIC base PkgConfig::JANSSON PRIVATE flags codec config dhcp6 import lease policy)
