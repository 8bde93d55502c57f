add_subdirectory(admin)
add_subdirectory(backup)
add_subdirectory(config)
add_subdirectory(ctl)
add_subdirectory(home)
add_subdirectory(hooks)
add_subdirectory(import)
add_subdirectory(io)
add_subdirectory(join)
add_subdirectory(json)
add_subdirectory(leasequery)
add_subdirectory(dns)
add_subdirectory(notify/receiver)
add_subdirectory(notify/schedule)
add_subdirectory(oidc)
add_subdirectory(outbound)
add_subdirectory(pki)
add_subdirectory(policy)
add_subdirectory(review)
add_subdirectory(routes)
add_subdirectory(static)

add_library(exchange STATIC
  exchange/admission.c
  exchange/backlog.c
  exchange/client_trace.c
  exchange/deferred.c
  exchange/evidence.c
  exchange/exchange.c
  exchange/openings.c
  exchange/lending.c
  exchange/stays.c
  exchange/loan_saver.c
  exchange/reachability.c
  exchange/names.c
  exchange/new_clients.c
  exchange/holds.c
  exchange/recall.c
  exchange/report.c
  exchange/room.c
  exchange/failover.c
  exchange/v4/claims.c
  exchange/v4/classes.c
  exchange/v4/copies.c
  exchange/v4/decide.c
  exchange/v4/handle.c
  exchange/v4/names.c
  exchange/v4/notices.c
  exchange/v4/pools.c
  exchange/v4/probe.c
  exchange/v4/propose.c
  exchange/v4/read.c
  exchange/v4/recall.c
  exchange/v4/relays.c
  exchange/v4/reply.c
  exchange/v4/rogue.c
  exchange/v4/roll_call.c
  exchange/v4/turn.c
  exchange/v6/decide.c
  exchange/v6/handle.c
  exchange/v6/names.c
  exchange/v6/notices.c
  exchange/v6/probe.c
  exchange/v6/postpone.c
  exchange/v6/propose.c
  exchange/v6/read.c
  exchange/v6/recall.c
  exchange/v6/reply.c
  exchange/v6/turn.c
  exchange/waiting.c)
target_include_directories(exchange PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(exchange PUBLIC policy store replication PRIVATE flags)

add_library(service STATIC app/service.c)
target_include_directories(service PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(service PUBLIC base PRIVATE flags)

# The log as entries of the journal.
add_library(journal STATIC app/journal.c)
target_include_directories(journal PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(journal PUBLIC base PRIVATE flags)

# The limits and the restart of the server process.
add_library(process STATIC app/process.c)
target_include_directories(process PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(process PUBLIC base PRIVATE flags)

# The one program.
pkg_check_modules(UV REQUIRED IMPORTED_TARGET libuv)

add_executable(leasehold app/app.c app/addresses.c app/dns_server.c app/auto_links.c app/auto_tls.c app/backup.c app/conflicts.c app/exchanges.c app/first_start.c app/installation.c app/name_probe.c app/spare_probe.c
  app/evidence.c app/ipv6.c app/links.c app/load.c app/networks.c app/recover.c app/routers.c app/service_address.c app/settings.c app/unique_addresses.c
  app/own_address.c app/reset_link.c app/started.c app/cannot_serve.c app/side_services.c app/privileges.c app/ddns.c main.c app/notify.c)
target_link_libraries(leasehold PRIVATE flags admin backup config ctl exchange home hooks io join journal leasequery names notify process replication routes service store updates PkgConfig::UV)
if(STATIC)
  target_link_libraries(leasehold PRIVATE static_host)
  target_link_options(leasehold PRIVATE LINKER:-Map=leasehold.map)
endif()
install(TARGETS leasehold RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})

# The manual pages of the database and of the commands.
add_custom_command(
  OUTPUT leasehold-sql.5
  COMMAND ${PROJECT_SOURCE_DIR}/cmake/sql-manual ${PROJECT_SOURCE_DIR}/docs/SQL.md > leasehold-sql.5
  DEPENDS ${PROJECT_SOURCE_DIR}/cmake/sql-manual ${PROJECT_SOURCE_DIR}/docs/SQL.md
  VERBATIM)
add_custom_command(
  OUTPUT leasehold.1
  COMMAND ${PROJECT_SOURCE_DIR}/cmake/command-manual ${PROJECT_SOURCE_DIR}/docs/leasehold.1
    "$<TARGET_PROPERTY:leasehold,CROSSCOMPILING_EMULATOR>" $<TARGET_FILE:leasehold> > leasehold.1
  DEPENDS leasehold ${PROJECT_SOURCE_DIR}/cmake/command-manual ${PROJECT_SOURCE_DIR}/docs/leasehold.1
  COMMAND_EXPAND_LISTS
  VERBATIM)
add_custom_target(manuals ALL DEPENDS leasehold-sql.5 leasehold.1)

# The files' JSON Schemas, for the completion of editors; made by the program itself.
foreach(file network node)
  add_custom_command(
    OUTPUT ${file}.schema.json
    COMMAND leasehold settings schema ${file} > ${file}.schema.json
    DEPENDS leasehold
    VERBATIM)
  list(APPEND schemas ${CMAKE_CURRENT_BINARY_DIR}/${file}.schema.json)
endforeach()
add_custom_target(schemas ALL DEPENDS ${schemas})
# What shells complete, from the tables of --help.
foreach(shell bash zsh fish)
  add_custom_command(
    OUTPUT leasehold.${shell}
    COMMAND leasehold completion ${shell} > leasehold.${shell}
    DEPENDS leasehold
    VERBATIM)
  list(APPEND completions ${CMAKE_CURRENT_BINARY_DIR}/leasehold.${shell})
endforeach()
add_custom_target(completion ALL DEPENDS ${completions})
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/leasehold.bash
  DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions RENAME leasehold)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/leasehold.zsh
  DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions RENAME _leasehold)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/leasehold.fish DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d)
install(FILES ${schemas} DESTINATION ${CMAKE_INSTALL_DATADIR}/leasehold)
