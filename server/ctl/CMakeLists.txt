# The command line: everything but `serve`, `init`, `settings check`, `import` and `pki` asks a node.
pkg_check_modules(CURL REQUIRED IMPORTED_TARGET libcurl)
pkg_check_modules(JANSSON REQUIRED IMPORTED_TARGET jansson)

add_library(ctl STATIC
  as_owner.c
  ask_link.c
  block.c
  change.c
  client.c
  commands.c
  completion.c
  csv.c
  ctl.c
  dashboard.c
  event_text.c
  events.c
  examples.c
  export_file.c
  find_node.c
  first_files.c
  import.c
  import_compare.c
  import_file.c
  import_keys.c
  import_notes.c
  init.c
  init_answers.c
  init_join.c
  init_members.c
  init_parts.c
  init_web.c
  json_out.c
  key_file.c
  lease.c
  lease_show.c
  lease_export.c
  lease_export6.c
  lease_import.c
  lease_pages.c
  listing.c
  machine.c
  names.c
  names_check.c
  names_forward.c
  names_server.c
  names_zones.c
  node.c
  pki.c
  pools6.c
  probe.c
  reservation.c
  reservation_export.c
  reservation_import.c
  reservation_rows.c
  rsc_out.c
  serve.c
  server_file.c
  settings.c
  settings_address_key.c
  settings_apply.c
  settings_diff.c
  settings_dns.c
  settings_export.c
  settings_left.c
  settings_radvd.c
  settings_links.c
  snapshot.c
  spawn.c
  sql.c
  status.c
  table.c
  token.c
  refused.c
  who.c
  verify.c)
target_compile_definitions(ctl PRIVATE LEASEHOLD_VERSION="${PROJECT_VERSION}")
target_link_libraries(ctl PUBLIC base PRIVATE flags config dhcp dns import io pki policy replication rows schema store update PkgConfig::CURL PkgConfig::JANSSON)
