# What the static program has instead of the modules and files that its libraries expect on a host.
add_custom_command(
  OUTPUT code_pages.c
  COMMAND ${PROJECT_SOURCE_DIR}/cmake/code-pages > code_pages.c
  DEPENDS ${PROJECT_SOURCE_DIR}/cmake/code-pages
  VERBATIM)
add_library(charset STATIC EXCLUDE_FROM_ALL charset.c ${CMAKE_CURRENT_BINARY_DIR}/code_pages.c)
target_link_libraries(charset PUBLIC base PRIVATE flags)

if(STATIC)
  add_library(static_host STATIC host.c)
  target_link_libraries(static_host PRIVATE flags charset crypto)
  foreach(function dlopen iconv iconv_close iconv_open towlower wcwidth X509_get_default_cert_file)
    target_link_options(static_host INTERFACE LINKER:--wrap=${function} LINKER:--undefined=__wrap_${function})
  endforeach()
  if(CMAKE_SYSTEM_PROCESSOR STREQUAL aarch64) # OpenSSL's general code does the curve SM2 too, without a table of 512 KiB
    target_link_options(static_host INTERFACE LINKER:--defsym=EC_GFp_sm2p256_method=EC_GFp_mont_method)
  endif()
endif()
