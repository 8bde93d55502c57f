# The clients' names in DNS: the nodes' authoritative server, and DDNS updates of other servers.
pkg_check_modules(UV REQUIRED IMPORTED_TARGET libuv)
find_package(Threads REQUIRED)

add_library(names STATIC
  name_transfer.c
  ring.c)
target_include_directories(names PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(names
  PUBLIC dns replication store base
  PRIVATE flags PkgConfig::UV Threads::Threads)

# Zones, address lists, answers, ACL and rate limit. Pure.
add_library(zones STATIC answer/answer.c answer/acl.c answer/lists.c answer/rate_limit.c answer/zones.c)
target_include_directories(zones PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(zones PUBLIC dns store PRIVATE flags)

# The listener thread on port 53, and its part on the main loop.
target_sources(names PRIVATE answer/nameserver.c answer/listener.c)
target_link_libraries(names PUBLIC zones PRIVATE io)

# DDNS messages, TSIG keys and single requests; also used by `leasehold names check`.
pkg_check_modules(LDNS REQUIRED IMPORTED_TARGET ldns)
add_library(update STATIC
  update/account_key.c
  update/ddns_message.c
  update/ddns_target.c
  update/dns_request.c
  update/dynamic_ranges.c
  update/gss_tsig.c
  update/handshake.c
  update/tcp_call.c
  update/tsig_keys.c)
target_include_directories(update PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(update PUBLIC dns lease base PRIVATE flags config PkgConfig::LDNS Threads::Threads)
if(STATIC)
  target_sources(update PRIVATE update/kerberos_absent.c)
else()
  target_sources(update PRIVATE update/kerberos.c)
  target_link_libraries(update PRIVATE gssapi_krb5 krb5)
endif()

# The DDNS scheduler. Pure.
add_library(updater STATIC
  update/updater.c
  update/updater_entries.c
  update/updater_steps.c
  update/updater_zones.c)
target_link_libraries(updater PUBLIC update PRIVATE flags)

# The DDNS thread, and its part on the main loop.
add_library(updates STATIC
  update/abandoned.c
  update/confirmer.c
  update/ddns.c
  update/ddns_thread.c
  update/gss_keys.c
  update/known_targets.c
  update/notices.c
  update/stored_keys.c)
target_link_libraries(updates
  PUBLIC updater replication store
  PRIVATE flags config dhcid PkgConfig::UV Threads::Threads)
