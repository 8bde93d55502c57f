# What to answer and whether to: pure, no socket, no clock, no log.
add_library(policy STATIC
  admission.c advertisement.c auto_links.c choose.c classify.c classify6.c client_classes.c client_table.c conflict.c decide.c decision.c findings.c headroom.c
  hearing.c holder.c
  no_address.c observed.c offers.c order.c outlook.c pick.c placement.c probe.c probed.c responder.c rogue.c scope.c scopes.c standing.c times.c
  choose6.c decide6.c give6.c handover6.c plan6.c responder6.c)
target_include_directories(policy PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(policy PUBLIC lease dhcp PRIVATE flags)
