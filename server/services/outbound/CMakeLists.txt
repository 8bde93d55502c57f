# Calls out of the process: HTTP requests, mail, programs, and the secrets that they need.
pkg_check_modules(CURL REQUIRED IMPORTED_TARGET libcurl)
pkg_check_modules(JANSSON REQUIRED IMPORTED_TARGET jansson)
find_package(Threads REQUIRED)

add_library(outbound STATIC
  explanation.c
  http.c
  own_network.c
  program.c
  result.c
  secret.c
  smtp.c
  transfer.c)
target_include_directories(outbound PUBLIC ${PROJECT_SOURCE_DIR})
target_compile_definitions(outbound PRIVATE LEASEHOLD_VERSION="${PROJECT_VERSION}")
target_link_libraries(outbound
  PUBLIC base PkgConfig::JANSSON
  PRIVATE flags bounded config PkgConfig::CURL Threads::Threads)
