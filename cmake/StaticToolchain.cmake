# The toolchain of the static program, and of the libraries that are built for it.
include(${CMAKE_CURRENT_LIST_DIR}/SysrootToolchain.cmake)

# Nothing unwinds the stack at run time, and a debugger finds these tables in the debug information. They would add 0.4 MB to an image.
string(APPEND CMAKE_C_FLAGS_INIT " -fno-asynchronous-unwind-tables -fno-unwind-tables")

# CMAKE_C_STANDARD_LIBRARIES has what OpenSSL and libidn2 need.
if(CMAKE_SYSTEM_PROCESSOR STREQUAL arm) # glibc has no static PIE here. Some NAS have pages of 32 kB.
  string(APPEND CMAKE_EXE_LINKER_FLAGS_INIT " -static -Wl,-z,max-page-size=65536")
  set(CMAKE_C_STANDARD_LIBRARIES_INIT "-lunistring -latomic")
else()
  string(APPEND CMAKE_EXE_LINKER_FLAGS_INIT " -static-pie")
  set(CMAKE_C_STANDARD_LIBRARIES_INIT "-lunistring -lz -lzstd")
endif()
if(CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
  string(APPEND CMAKE_EXE_LINKER_FLAGS_INIT " -Wl,-z,pack-relative-relocs")
endif()
