pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
pkg_check_modules(CRYPTO REQUIRED IMPORTED_TARGET libcrypto)

# The lease rules and the current settings: pure, without SQLite.
add_library(lease STATIC
  lease/address_bits.c
  lease/allocate.c
  lease/circuit.c
  lease/hand_over.c
  lease/import_rules.c
  lease/lease.c
  lease/lease_event.c
  lease/limit.c
  lease/name.c
  lease/others.c
  lease/row_index.c
  lease/slots.c
  lease/table.c
  lease/tally.c
  lease/period.c
  lease/hold.c
  lease/hold_tend.c
  lease/run.c
  lease/transition.c
  lease6/choose.c
  lease6/open_slots.c
  lease6/registration.c
  lease6/rules.c
  lease6/lease.c
  lease6/table.c
  lease6/transition.c
  lease6/tree.c
  names/owners.c
  names/row.c
  names/table.c
  settings/address_lists.c
  settings/address_lists_check.c
  settings/block_table.c
  settings/listed_table.c
  settings/reservation_walk.c
  settings/class_blocks.c
  settings/class_check.c
  settings/kea_id.c
  settings/client_identity.c
  settings/named_addresses.c
  settings/named_addresses6.c
  settings/named_prefix.c
  settings/named_prefix_check.c
  settings/prefix_resolve.c
  settings/prefix_rules.c
  settings/prefix_table.c
  settings/names.c
  settings/names_check.c
  settings/network.c
  settings/network6.c
  settings/network6_check.c
  settings/network6_reserved.c
  settings/network_operator.c
  settings/packed.c
  settings/problem_list.c
  settings/reservation6_check.c
  settings/reservation6_index.c
  settings/scoped_index.c
  settings/reservation_check.c
  settings/reservation_id.c
  settings/reservation_index.c
  settings/reservation_batch.c
  settings/reservation_rules.c
  settings/reservation_table.c
  settings/service_check.c
  settings/settings_check.c
  settings/threshold.c
  settings/subnet_check.c
  state/displaced.c)
target_link_libraries(lease PUBLIC codec dhcp dhcp6 base PRIVATE flags PkgConfig::ZSTD PkgConfig::CRYPTO)

add_library(dhcid STATIC names/dhcid.c)
target_link_libraries(dhcid PUBLIC lease PRIVATE flags PkgConfig::CRYPTO)

pkg_check_modules(SQLITE REQUIRED IMPORTED_TARGET sqlite3)

# Embeds the schema in the program: the numbered files in their order, then the views.
file(GLOB schema_files CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/db/schema/[0-9]*.sql)
list(APPEND schema_files ${CMAKE_CURRENT_SOURCE_DIR}/db/schema/views.sql ${CMAKE_CURRENT_SOURCE_DIR}/db/schema/views6.sql)
embed(schema.c HEADER storage/db/schema.h LIST schema_files COUNT schema_n_files FILES ${schema_files})

# The replicated state. No other library links SQLite.
add_library(store STATIC
  db/set_aside.c
  db/binding_index.c
  db/cache_size.c
  db/checkpoint.c
  db/checkpointer.c
  db/cipher.c
  db/db.c
  db/db_open.c
  db/event_store.c
  db/operator_store.c
  db/lease_store.c
  db/lock_owner.c
  db/migrate.c
  db/oplock.c
  db/present.c
  db/subnet6_store.c
  db/overlay.c
  db/query.c
  db/query_heap.c
  db/same_owner.c
  db/seal.c
  db/settings_store.c
  db/space.c
  db/text_columns.c
  db/view_copy.c
  db/wal_length.c
  db/write_lock.c
  state/account_state.c
  state/apply.c
  state/apply6.c
  state/registrations.c
  state/apply_client.c
  state/apply_event.c
  state/apply_level.c
  state/apply_names.c
  state/apply_operator.c
  state/apply_outdated.c
  state/row_changes.c
  state/undo_record.c
  state/apply_prefix.c
  state/apply_wall.c
  state/audit.c
  state/audit_fields.c
  state/backup_secrets.c
  state/missing.c
  state/deferral.c
  state/digest.c
  state/forecast.c
  state/forecast6.c
  state/former_holds.c
  state/list_members.c
  state/listed.c
  state/apply_holds.c
  state/hold_plan.c
  state/hold_pool.c
  state/hold_row.c
  state/image_check.c
  state/image_read.c
  state/image_tables.c
  state/image_write.c
  state/import_times.c
  state/levels.c
  state/lineage.c
  state/served.c
  state/load.c
  state/longest_hold.c
  state/name_choice.c state/name_lease.c state/name_move.c
  state/name_state.c
  state/naming.c
  state/node_state.c
  state/oldest.c
  state/operator_data.c
  state/origins.c
  state/pin.c
  state/prefix_state.c
  state/history.c
  state/prune.c
  state/ready.c
  state/recall.c
  state/recluster.c
  state/replaced.c
  state/restored_spares.c
  state/unclaimed.c
  state/rows.c
  state/secret_state.c
  state/snapshot.c
  state/space.c
  state/surplus.c
  state/state.c
  state/state6.c
  state/thin.c
  state/token_state.c
  state/wall.c
  state/wall_state.c
  disk_budget.c
  room.c
  disk_free.c
  store.c
  store_index.c
  store_members.c
  store_reason.c
  store6.c
  ${CMAKE_CURRENT_BINARY_DIR}/schema.c)
target_link_libraries(store
  PUBLIC lease
  PRIVATE flags PkgConfig::SQLITE PkgConfig::ZSTD PkgConfig::CRYPTO)
