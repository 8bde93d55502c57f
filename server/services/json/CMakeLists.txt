# The result of a SQL statement as JSON, for the API, the hooks and the command line.
pkg_check_modules(JANSSON REQUIRED IMPORTED_TARGET jansson)

add_library(json STATIC row_reader.c row_writer.c rows.c)
target_include_directories(json PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(json PUBLIC bounded store base PRIVATE flags PkgConfig::JANSSON)

# Parses JSON from outside, within a budget of memory.
add_library(bounded STATIC bounded.c items.c long_member.c)
target_link_libraries(bounded PUBLIC base PkgConfig::JANSSON PRIVATE flags)

# Writes JSON as YAML.
add_library(as_yaml STATIC as_yaml.c)
target_link_libraries(as_yaml PUBLIC config PkgConfig::JANSSON PRIVATE flags)
