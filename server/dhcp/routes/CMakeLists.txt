# What routers need: the kernel's routes of delegated prefixes, a check of their advertisements, and the values of named prefixes.
pkg_check_modules(MNL REQUIRED IMPORTED_TARGET libmnl)
find_package(Threads REQUIRED)

add_library(routes STATIC advertisements.c fit_text.c keeper.c kernel.c ledger.c named_prefixes.c routes.c)
target_include_directories(routes PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(routes PUBLIC policy replication store PRIVATE flags io PkgConfig::MNL Threads::Threads)
