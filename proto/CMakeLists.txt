add_subdirectory(option)
add_subdirectory(dhcp)
add_subdirectory(dhcp6)
add_subdirectory(dns)

add_library(identifier STATIC identifier.c)
target_link_libraries(identifier PUBLIC dhcp6 PRIVATE flags)

pkg_check_modules(PROTOBUF_C REQUIRED IMPORTED_TARGET libprotobuf-c)
find_program(PROTOC_C protoc-c REQUIRED)

# Generated code: written to the build directory, compiled without our flags, used only by the codecs.
add_library(messages STATIC)
target_include_directories(messages SYSTEM PUBLIC ${PROJECT_BINARY_DIR})
target_link_libraries(messages PUBLIC PkgConfig::PROTOBUF_C)
target_compile_options(messages PRIVATE -w)
set_target_properties(messages PROPERTIES C_CLANG_TIDY "" EXPORT_COMPILE_COMMANDS OFF)

# proto_sources(<name>...): generates proto/<name>.pb-c.c and .h from <name>.proto.
function(proto_sources)
  foreach(name ${ARGN})
    set(made ${PROJECT_BINARY_DIR}/proto/${name}.pb-c)
    add_custom_command(
      OUTPUT ${made}.c ${made}.h
      COMMAND ${PROTOC_C} --c_out=${PROJECT_BINARY_DIR} --proto_path=${PROJECT_SOURCE_DIR} proto/${name}.proto
      WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
      DEPENDS ${name}.proto
      VERBATIM)
    target_sources(messages PRIVATE ${made}.c ${made}.h)
  endforeach()
endfunction()

proto_sources(command peer settings)
add_library(codec STATIC
  class_set.c
  command.c
  command_codec.c
  command_table.c
  level.c
  block_changes.c
  reservation_changes.c
  peer_codec.c
  peer_table.c
  settings_codec.c
  settings_table.c
  wire.c
  wire_level.c
  wire_memory.c)
target_link_libraries(codec PUBLIC base PRIVATE flags messages)
