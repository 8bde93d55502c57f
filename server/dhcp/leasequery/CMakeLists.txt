# Leasequery. All but leasequery.c is pure.
add_library(leasequery STATIC
  answer4.c bindings.c changes.c datagram.c isolation.c leasequery.c scan4.c session.c)
target_include_directories(leasequery PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(leasequery PUBLIC dhcp6 io policy store PRIVATE flags)
