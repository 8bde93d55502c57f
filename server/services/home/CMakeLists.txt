# Tidies the files of a node that keeps its own, around a set-up; for the server and the command line.
add_library(home STATIC former_files.c remains.c)
target_link_libraries(home PUBLIC base PRIVATE flags config pki replication)
