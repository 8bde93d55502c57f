# Decides when a notification is due and which node sends it.
add_library(notify STATIC
  board.c
  marks.c
  pace.c
  schedule.c)
target_include_directories(notify PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(notify PUBLIC base PRIVATE flags)
