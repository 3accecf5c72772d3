# Muster needs GCC 16. Clang, which builds the sanitizer presets, uses that GCC's standard library.
# Sets MUSTER_LIBSTDCXX to the shared object of that library.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  set(MUSTER_GCC "${CMAKE_CXX_COMPILER}")
else()
  find_program(MUSTER_GCC g++ REQUIRED)
endif()

function(_muster_ask_gcc answer option)
  execute_process(COMMAND "${MUSTER_GCC}" ${option} OUTPUT_VARIABLE output
    OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  set(${answer} "${output}" PARENT_SCOPE)
endfunction()

_muster_ask_gcc(gcc_version -dumpfullversion)
if(gcc_version VERSION_LESS 16)
  message(FATAL_ERROR "Muster needs GCC 16 or later, but ${MUSTER_GCC} is ${gcc_version}. "
    "tools/run installs a newer one.")
endif()

if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  _muster_ask_gcc(libgcc -print-libgcc-file-name)
  file(REAL_PATH "${libgcc}" libgcc)
  cmake_path(GET libgcc PARENT_PATH gcc_folder)
  add_compile_options(--gcc-install-dir=${gcc_folder})
  add_link_options(--gcc-install-dir=${gcc_folder})
endif()

# Debian's libstdc++ is older than the compiler, so the programs bring their own. Linking it
# statically would put two into the process, because Debian's C++ libraries load the shared one.
_muster_ask_gcc(MUSTER_LIBSTDCXX -print-file-name=libstdc++.so.6)
file(REAL_PATH "${MUSTER_LIBSTDCXX}" MUSTER_LIBSTDCXX)
set(CMAKE_BUILD_RPATH "${CMAKE_BINARY_DIR}/runtime")
set(CMAKE_INSTALL_RPATH "$ORIGIN/../lib/muster")
file(MAKE_DIRECTORY "${CMAKE_BUILD_RPATH}")
# These are copies, because another user may be unable to enter the compiler's folder.
file(COPY_FILE "${MUSTER_LIBSTDCXX}" "${CMAKE_BUILD_RPATH}/libstdc++.so.6" ONLY_IF_DIFFERENT)
# The unwinder stays Debian's. One that was built for an older C library takes the loader's lock,
# which the signal handler that records stacks must not do.
find_file(MUSTER_LIBGCC libgcc_s.so.1 PATHS /usr/lib /lib
  PATH_SUFFIXES ${CMAKE_SYSTEM_PROCESSOR}-linux-gnu NO_DEFAULT_PATH REQUIRED)
file(COPY_FILE "${MUSTER_LIBGCC}" "${CMAKE_BUILD_RPATH}/libgcc_s.so.1" ONLY_IF_DIFFERENT)
# It lacks the newer arithmetic functions that std::format calls, so those are linked statically.
string(APPEND CMAKE_CXX_STANDARD_LIBRARIES " -lgcc")
