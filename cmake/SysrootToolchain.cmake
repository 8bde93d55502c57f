# Builds with the headers and libraries in CMAKE_SYSROOT, and none of this machine. The scripts of
# deploy/container make that directory, and pass the TRIPLE of the compiler. That is Debian's
# own GCC, because routers need a program for ARMv5, and anybody must be able to link a release again.
list(APPEND CMAKE_TRY_COMPILE_PLATFORM_VARIABLES TRIPLE CMAKE_SYSROOT)
set(CMAKE_SYSTEM_NAME Linux)
string(REGEX REPLACE "-.*" "" CMAKE_SYSTEM_PROCESSOR ${TRIPLE})
set(CMAKE_C_COMPILER ${TRIPLE}-gcc)
set(CMAKE_LIBRARY_ARCHITECTURE ${TRIPLE})
set(sysroot_libraries ${CMAKE_SYSROOT}/usr/lib/${TRIPLE})

set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
foreach(kind LIBRARY INCLUDE PACKAGE)
  set(CMAKE_FIND_ROOT_PATH_MODE_${kind} ONLY)
endforeach()
set(ENV{PKG_CONFIG_SYSROOT_DIR} ${CMAKE_SYSROOT})
set(ENV{PKG_CONFIG_LIBDIR} ${sysroot_libraries}/pkgconfig:${CMAKE_SYSROOT}/usr/lib/pkgconfig)

# The directories are named because Debian's compilers prefer a libc that is installed beside them.
set(CMAKE_C_FLAGS_INIT "-isystem ${CMAKE_SYSROOT}/usr/include/${TRIPLE} -isystem ${CMAKE_SYSROOT}/usr/include")
string(APPEND CMAKE_C_FLAGS_INIT " -fPIE -ffunction-sections -fdata-sections")
set(CMAKE_EXE_LINKER_FLAGS_INIT "-B${sysroot_libraries} -L${sysroot_libraries} -Wl,--gc-sections")
