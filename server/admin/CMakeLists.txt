# The HTTP API on a unix socket.
pkg_check_modules(MICROHTTPD REQUIRED IMPORTED_TARGET libmicrohttpd)
pkg_check_modules(GNUTLS REQUIRED IMPORTED_TARGET gnutls)
pkg_check_modules(JANSSON REQUIRED IMPORTED_TARGET jansson)
find_package(Threads REQUIRED)

# What a query gives, as JSON; for whoever shows rows.
add_library(rows STATIC csv_read.c question_answer.c reservation_csv.c reservation_words.c rows.c)
target_include_directories(rows PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(rows PUBLIC store base PRIVATE flags codec config dhcp6 identifier PkgConfig::JANSSON)

# The values in the paths of the API; the command line reads them, too.
add_library(path_values STATIC block_value.c leases/address.c)
target_link_libraries(path_values PUBLIC base identifier PRIVATE flags codec config)

# The JSON Schemas of the configuration files; for the API and the command line.
add_library(schema STATIC schema.c)
target_include_directories(schema PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(schema PUBLIC base PRIVATE flags codec config dhcp PkgConfig::JANSSON)

# The page for browsers becomes part of the program.
file(GLOB dashboard_files CONFIGURE_DEPENDS dashboard/*.html dashboard/*.css dashboard/*.js)
add_custom_command(
  OUTPUT dashboard_files.c
  COMMAND ${CMAKE_COMMAND} -D OUT=dashboard_files.c -D HEADER=server/admin/dashboard.h -D LIST=dashboard_files
    -D COUNT=dashboard_n_files -D NAMES=dashboard_names -D LEAN=yes
    -P ${PROJECT_SOURCE_DIR}/cmake/Embed.cmake -- ${dashboard_files}
  DEPENDS ${dashboard_files} ${PROJECT_SOURCE_DIR}/cmake/Embed.cmake
  VERBATIM)

add_library(admin STATIC
  address_key.c
  address_map.c
  activity.c
  admin.c
  alert_list.c
  alerts.c
  blocks.c
  browser.c
  bulk.c
  call.c
  capacity.c
  certificate.c
  dashboard.c
  ${CMAKE_CURRENT_BINARY_DIR}/dashboard_files.c
  dns_port.c
  dns_status.c
  dns_names.c
  edited.c
  event_query.c
  event_stream.c
  event_words.c
  change.c
  clients.c
  file_mark.c
  history.c
  history_sql.c
  http.c
  http_arguments.c
  http_body.c
  http_route.c
  import_read.c
  interfaces.c
  lease_filter.c
  lease_import.c
  lease_routes.c
  leases/census.c
  leases/changes.c
  leases/columns.c
  leases/copy.c
  leases/groups.c
  leases/list.c
  leases/named.c
  leases/one.c
  leases/part.c
  leases/pool_count.c
  leases/search.c
  link_alerts.c
  links_ahead.c
  look.c
  machines/choose.c
  machines/find.c
  machines/notes.c
  machines/routes.c
  machines/show.c
  machines/story.c
  machines/survey.c
  makers.c
  map_route.c
  metrics.c
  network_list.c
  network_problems.c
  nodes.c
  outdated.c
  phrase.c
  pool_rows.c
  query_gate.c
  question.c
  records.c
  refused.c
  reservations.c
  reservation_import.c
  reservation_import_task.c
  reservation_seen.c
  reservation_stored.c
  reservation_task.c
  rogues.c
  routers.c
  routes.c
  served.c
  sessions.c
  settings.c
  sign_in.c
  status.c
  status_json.c
  status_six.c
  subnet_told.c
  tokens.c
  upgrade.c
  verify.c
  visitors.c
  whom.c
  yaml_lines.c)
target_compile_definitions(admin PRIVATE LEASEHOLD_VERSION="${PROJECT_VERSION}")
target_link_libraries(admin
  PUBLIC base io path_values
  PRIVATE flags config events exchange codec dhcp6 leasequery names pki routes rows schema updates PkgConfig::MICROHTTPD PkgConfig::GNUTLS PkgConfig::JANSSON Threads::Threads)
