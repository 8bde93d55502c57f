# Carries a notification to one receiver. Each kind has the file of its name.
add_library(receiver STATIC
  mail.c
  notification.c
  ntfy.c
  program.c
  receiver.c
  sending.c
  slack.c
  telegram.c
  webhook.c)
target_include_directories(receiver PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(receiver PUBLIC base config outbound PRIVATE flags)
