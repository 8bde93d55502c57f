# Decides whether and what to answer. Pure: no sockets, clocks or logging.
add_library(policy STATIC
  admission.c monitor/advertisement.c failover/auto_links.c v4/choose.c classify.c v6/classify6.c v4/client_classes.c client_table.c monitor/conflict.c v4/decide.c decision.c monitor/evidence.c monitor/findings.c headroom.c loans.c v4/in_hold.c v6/in_hold6.c
  failover/reachability.c failover/service_owner.c monitor/prefix_follower.c
  monitor/prefix_request.c
  v4/doubt.c v4/no_address.c failover/observed.c v4/offers.c failover/order.c v4/impact.c v4/pick.c failover/placement.c v4/blind.c one_host.c outlook.c probe_answer.c v4/probe.c v4/in_use.c v4/probed.c v4/responder.c monitor/rogue.c v4/scope.c v4/stand_in4.c scopes.c v4/address_status.c times.c
  v6/choose6.c v6/decide6.c v6/assign6.c v6/doubt6.c v6/impact6.c v6/in_use6.c v6/handover6.c v6/plan6.c v6/register6.c v6/renumber6.c v6/responder6.c)
target_include_directories(policy PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(policy PUBLIC lease dhcp PRIVATE flags)
