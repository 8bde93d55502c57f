# Delivers the cluster's events to hooks.
pkg_check_modules(JANSSON REQUIRED IMPORTED_TARGET jansson)
find_package(Threads REQUIRED)

add_library(hooks STATIC
  deliverer.c
  hook_event.c
  hooks.c)
target_include_directories(hooks PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(hooks
  PUBLIC replication store base
  PRIVATE flags config json outbound PkgConfig::JANSSON Threads::Threads)
