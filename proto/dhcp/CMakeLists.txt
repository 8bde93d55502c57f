# The DHCP wire format: pure, no input or output.
add_library(dhcp STATIC
  agent_info.c classless.c client_id.c discover.c fqdn.c message.c message_build.c option.c query.c reply.c request.c route.c)
target_include_directories(dhcp PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(dhcp PUBLIC option PRIVATE flags)
