# The management API: HTTP on a unix socket, and HTTPS.
pkg_check_modules(MICROHTTPD REQUIRED IMPORTED_TARGET libmicrohttpd)
pkg_check_modules(GNUTLS REQUIRED IMPORTED_TARGET gnutls)
pkg_check_modules(JANSSON REQUIRED IMPORTED_TARGET jansson)
find_package(Threads REQUIRED)

# Formats that the command line shares with the API: reservations as CSV and as JSON, the steps
# of an undo, and the child process that runs an operator's SQL statement.
add_library(api_formats STATIC
  common/undo.c
  reservations/charset_json.c
  reservations/csv_columns.c
  reservations/csv_damage.c
  reservations/csv_header.c
  reservations/csv_headings.c
  reservations/csv_question.c
  reservations/csv_read.c
  reservations/csv_write.c
  reservations/reservation_csv.c
  reservations/reservation_csv_write.c
  reservations/reservation_json.c
  reservations/reservation_match.c
  reservations/reservation_merge.c
  sql/sql_process_child.c)
target_link_libraries(api_formats PUBLIC json PRIVATE flags codec config dhcp6 identifier import PkgConfig::JANSSON)

# Parsers for the values in URL paths, which the command line also uses.
add_library(path_values STATIC reservations/block_value.c leases/address.c)
target_link_libraries(path_values PUBLIC base identifier PRIVATE flags codec config)

# The queries of the lease history; for the API and the simulator.
add_library(history_query STATIC events/history_sql.c leases/columns.c leases/selector.c machines/condition.c)
target_link_libraries(history_query PUBLIC path_values PRIVATE flags codec config dhcp6 json store PkgConfig::MICROHTTPD PkgConfig::JANSSON)

# The JSON Schemas of the configuration files; for the API and the command line.
add_library(schema STATIC networks/schema.c)
target_include_directories(schema PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(schema PUBLIC base PRIVATE flags codec config dhcp PkgConfig::JANSSON)

# The DNS zones of the settings, and a resolver's configuration for them; for the API and the command line.
add_library(forwarding STATIC names/dns_nodes.c names/forward.c names/zone_list.c)
target_link_libraries(forwarding PUBLIC json PRIVATE flags config dns PkgConfig::JANSSON)

# Moves the addresses of a subnet that is replaced.
add_library(renumber_text STATIC networks/renumber_text.c networks/subnet_moves.c)
target_link_libraries(renumber_text PUBLIC base PRIVATE flags config PkgConfig::JANSSON)

# Reads and edits one network in the text of the settings.
add_library(network_text STATIC networks/network_text.c networks/yaml_update.c)
target_link_libraries(network_text PUBLIC base PRIVATE flags config json PkgConfig::JANSSON)

# Embeds the files of the dashboard in the program.
file(GLOB dashboard_files CONFIGURE_DEPENDS ../dashboard/*.html ../dashboard/*.css ../dashboard/*.js)
embed(dashboard_files.c HEADER server/manage/admin/dashboard.h LIST dashboard_files COUNT dashboard_n_files NAMES dashboard_names
  FILES ${dashboard_files})

add_library(admin STATIC
  ${CMAKE_CURRENT_BINARY_DIR}/dashboard_files.c
  admin.c
  dashboard.c
  routes.c
  acts/act.c
  acts/end_leases.c
  acts/remove_rows.c
  acts/shown.c
  cluster/account_keeper.c
  cluster/accounts.c
  cluster/backup_heirs.c
  cluster/backup_passphrase.c
  cluster/daily_backups.c
  cluster/join_tokens.c
  cluster/locate.c
  cluster/nodes.c
  cluster/notify.c
  cluster/provider.c
  cluster/receivers.c
  cluster/shared_section.c
  cluster/recovery.c
  cluster/safe_clients.c
  cluster/serve_anyway.c
  cluster/roll_call.c
  cluster/sign_in.c
  cluster/sign_in_password.c
  cluster/sign_in_provider.c
  cluster/sql.c
  cluster/sql_export.c
  cluster/tokens.c
  cluster/trust.c
  cluster/upgrade.c
  cluster/verify.c
  common/bulk.c
  common/call.c
  common/change.c
  common/consent.c
  common/destinations.c
  common/event_text.c
  common/feature_level.c
  common/handler.c
  common/limited_roles.c
  common/loop_read.c
  common/missing_secrets.c
  common/node_hosts.c
  common/node_hosts_collect.c
  common/parts.c
  common/permit.c
  common/permit_lists.c
  common/phrase.c
  common/secret_call.c
  common/settings_body.c
  common/shown_name.c
  drift/edited.c
  drift/outdated.c
  drift/yaml_lines.c
  events/activity.c
  events/change_entries.c
  events/event_query.c
  events/event_stream.c
  events/history.c
  events/history_gaps.c
  events/removed_reservation.c
  events/routes.c
  http/arguments.c
  http/browser.c
  http/certificate.c
  http/connections.c
  http/deputy.c
  http/file_stamp.c
  http/http.c
  http/http_route.c
  http/kea_http.c
  http/listen.c
  http/password_queue.c
  http/plain_http.c
  http/provider_session.c
  http/sessions.c
  http/source.c
  http/tokens.c
  kea/call.c
  kea/commands.c
  kea/host_changes.c
  kea/host_scan.c
  kea/hosts.c
  kea/lease_rows.c
  kea/leases.c
  kea/server.c
  kea/statistics.c
  kea/subnets.c
  leases/cache.c
  leases/changes.c
  leases/client_index.c
  leases/clients.c
  leases/dns_names.c
  leases/groups.c
  leases/import_read.c
  leases/lease_filter.c
  leases/lease_import.c
  leases/lease_names.c
  leases/lease_routes.c
  leases/lent.c
  leases/lent_overlay.c
  leases/list.c
  leases/no_lease.c
  leases/noted_clients.c
  leases/one_lease.c
  leases/oui.c
  leases/vendor_name.c
  leases/pool_count.c
  leases/search.c
  leases/search_term.c
  leases/search_words.c
  leases/where.c
  machines/annotations.c
  machines/brief.c
  machines/changes.c
  machines/choose.c
  machines/find.c
  machines/identifiers.c
  machines/probe.c
  machines/routes.c
  machines/scan.c
  machines/select.c
  machines/show.c
  machines/story.c
  machines/wake.c
  names/keys.c
  names/name_list.c
  names/zone_check.c
  names/zone_routes.c
  networks/address_key.c
  networks/address_map.c
  networks/interfaces.c
  networks/link_forecast.c
  networks/map6_route.c
  networks/map_route.c
  networks/network_history.c
  networks/network_list.c
  networks/one_network.c
  networks/prefix_list.c
  networks/prefix_value.c
  networks/renumber.c
  networks/renumber_review.c
  networks/router_list.c
  networks/settings.c
  networks/settings_harms.c
  networks/settings_warnings.c
  networks/subnet_options.c
  notifier/delivery.c
  notifier/event_rows.c
  notifier/message.c
  notifier/notifier.c
  notifier/rules.c
  notifier/saved.c
  notifier/told.c
  reservations/address_lists.c
  reservations/block_list.c
  reservations/block_review.c
  reservations/block_select.c
  reservations/block_set.c
  reservations/blocks.c
  reservations/change_calls.c
  reservations/change_command.c
  reservations/change_review.c
  reservations/change_set.c
  reservations/class_unblock.c
  reservations/make_static.c
  reservations/outdated_rows.c
  reservations/old_device.c
  reservations/reservation_export.c
  reservations/reservation_import.c
  reservations/reservation_import_csv.c
  reservations/reservation_import_task.c
  reservations/reservation_select.c
  reservations/reservation_walk.c
  reservations/reservation_yaml.c
  reservations/reservations.c
  reservations/router_charset.c
  reservations/rows_review.c
  reservations/unmet.c
  reservations/written_reservations.c
  revert/apply.c
  revert/plan.c
  revert/routes.c
  revert/show.c
  revert/undo.c
  revert/undo_plan.c
  revert/undo_settings.c
  setup/code.c
  setup/stage.c
  setup/step.c
  setup/waiting.c
  sql/query_gate.c
  sql/sql_process.c
  sql/sql_times.c
  status/address_lists.c
  status/advice.c
  status/alert_list.c
  status/alert_spec.c
  status/alerts.c
  status/backups.c
  status/capacity.c
  status/causes.c
  status/disk_limits.c
  status/dns_port.c
  status/dns_status.c
  status/holds.c
  status/link_alerts.c
  status/metrics.c
  status/network_problems.c
  status/outage.c
  status/pair.c
  status/path_alerts.c
  status/path_faults.c
  status/pool_rows.c
  status/prefixes.c
  status/receivers.c
  status/cause.c
  status/refused.c
  status/relays.c
  status/rogues.c
  status/routers.c
  status/routes.c
  status/served.c
  status/service.c
  status/status.c
  status/status6.c
  status/status_json.c
  status/storage.c
  status/unstarted.c
  status/waits.c
  status/verdict.c
  status/verdict_clients.c
  status/verdict_networks.c
  status/verdict_outlook.c
  status/verdict_nodes.c
  status/verdict_tone.c)
target_compile_definitions(admin PRIVATE LEASEHOLD_VERSION="${PROJECT_VERSION}")
target_link_libraries(admin
  PUBLIC base history_query io path_values
  PRIVATE flags api_formats as_yaml backup config exchange hooks codec dhcp6 forwarding import join leasequery names network_text notify oidc outbound pki receiver renumber_text review routes json schema updates PkgConfig::MICROHTTPD PkgConfig::GNUTLS PkgConfig::JANSSON Threads::Threads)
