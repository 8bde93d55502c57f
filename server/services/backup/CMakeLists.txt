# Scheduled backups: the directory of snapshots, and the record that tells the node how they went.
add_library(backup STATIC daily.c record.c rotation.c)
target_include_directories(backup PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(backup PUBLIC base PRIVATE flags config replication store)
