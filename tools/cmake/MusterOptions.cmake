# Compiler, warnings, sanitizers, linker, compiler cache.
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
# Muster has no modules, and the scan for them would read every source once more.
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)

set(MUSTER_SANITIZE "" CACHE STRING "address (with undefined), thread or empty")
# A newer compiler's warnings must not stop a user's build.
option(MUSTER_WERROR "Treat warnings as errors, as sanitizer builds always do" OFF)
option(MUSTER_LINE_TABLES "Let debuggers show source lines in the release build" OFF)

find_program(MUSTER_CCACHE ccache)
if(MUSTER_CCACHE)
  # Sloppiness is what GCC's precompiled headers need to be cached at all. In depend
  # mode, a miss does not run the preprocessor a second time.
  set(CMAKE_CXX_COMPILER_LAUNCHER
    ${CMAKE_COMMAND} -E env
    CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime
    CCACHE_BASEDIR=${CMAKE_SOURCE_DIR} CCACHE_NOHASHDIR=1
    CCACHE_PCH_EXTSUM=1 CCACHE_DEPEND=1
    ${MUSTER_CCACHE})
endif()

# conda-forge configures libstdc++ for a glibc that lacks these functions. It then turns every
# timed wait into one for a time of day, so setting the clock back an hour stops all timers of a
# node for that hour. The programs use the system's glibc, which has them.
add_compile_definitions(_GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT=1
  _GLIBCXX_USE_PTHREAD_MUTEX_CLOCKLOCK=1 _GLIBCXX_USE_PTHREAD_RWLOCK_CLOCKLOCK=1)

add_library(muster_options INTERFACE)
target_compile_options(muster_options INTERFACE
  -Wall -Wextra -Wpedantic -Wconversion -Wshadow -Wnon-virtual-dtor)
if(MUSTER_WERROR OR MUSTER_SANITIZE)
  target_compile_options(muster_options INTERFACE -Werror)
endif()
target_include_directories(muster_options INTERFACE ${CMAKE_SOURCE_DIR})
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  add_compile_options(-fpch-preprocess -fno-semantic-interposition)
  # Templates of CAF and Boost fill the compiler's memory: collecting garbage again
  # and again took a sixth of its time.
  add_compile_options("SHELL:--param ggc-min-heapsize=2000000")
else()
  # A precompiled header with a timestamp in it is never cached. GCC's -Wconversion
  # leaves signs alone.
  add_compile_options("SHELL:-Xclang -fno-pch-timestamp")
  target_compile_options(muster_options INTERFACE -Wno-sign-conversion)
  # CMake also names the header's source, by a path that ccache leaves absolute.
  set(CMAKE_CXX_COMPILE_OPTIONS_USE_PCH -Xclang -include-pch -Xclang <PCH_FILE>)
endif()

# Options for code that is optimized less than the precompiled headers. On x86-64, -O2 of
# GCC implies two options that must be the same in a header and its users.
set(MUSTER_O1 -O1)
set(MUSTER_OG -Og)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # These passes are a fifth of the time at -O1. Without them, the warnings that rely on the
  # optimizer report faults in std::string and std::optional that do not exist. The suite
  # optimizer-warnings compiles these files with all passes and warnings.
  list(APPEND MUSTER_O1 -fno-inline-functions-called-once -fno-tree-pta -fno-ipa-modref
    -fno-tree-dominator-opts -fno-tree-dse -fno-dse
    -Wno-array-bounds -Wno-maybe-uninitialized -Wno-stringop-overflow -Wno-stringop-overread)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  list(APPEND MUSTER_O1 -munroll-only-small-loops -mvzeroupper)
  list(APPEND MUSTER_OG -munroll-only-small-loops -mvzeroupper)
endif()

set(CMAKE_CXX_FLAGS_RELEASE -O2)
if(MUSTER_LINE_TABLES)
  string(APPEND CMAKE_CXX_FLAGS_RELEASE " -g1")
endif()
set(CMAKE_CXX_FLAGS_DEBUG "-O0 -g1")
if(CMAKE_BUILD_TYPE STREQUAL "Release")
  add_compile_options(-fstack-protector-strong -D_FORTIFY_SOURCE=2)
  add_link_options(-Wl,-z,relro,-z,now)
endif()

# Debian's GCC implies these, but others do not. Profilers find symbols by the build ID.
add_link_options(LINKER:--build-id,--as-needed)

find_program(MUSTER_MOLD mold)
if(MUSTER_MOLD)
  add_link_options(-fuse-ld=mold)
endif()

# Sanitizer builds are not optimized, because the templates of CAF and Asio would take
# longer to optimize than the tests take to run. muster_check_closely makes exceptions.
# MUSTER_CLOSE_CHECKS is one string, because CMake drops an option that it has seen.
if(MUSTER_SANITIZE STREQUAL "address")
  # CAF 0.17.6 forms a null reference in its spawn header; vptr checks need RTTI
  # of libraries that are not instrumented.
  add_compile_options(-fsanitize=address,undefined -fno-omit-frame-pointer
    -fno-sanitize-recover=all -fno-sanitize=vptr,null,function
    -fno-sanitize=alignment,object-size,pointer-overflow)
  # A call for each check compiles faster than the check itself, and runs more slowly.
  add_compile_options(-fsanitize-address-outline-instrumentation)
  add_link_options(-fsanitize=address,undefined)
  set(MUSTER_BYTE_CHECKS "SHELL:-fsanitize=alignment,pointer-overflow")
  # The fuzz targets link these libraries, so one build serves them and the tests.
  set(MUSTER_COVERAGE -fsanitize=fuzzer-no-link)
  string(JOIN " " MUSTER_CLOSE_CHECKS SHELL:-O1 -fsanitize=alignment,object-size,pointer-overflow
    -fno-sanitize-address-outline-instrumentation ${MUSTER_COVERAGE})
elseif(MUSTER_SANITIZE STREQUAL "thread")
  # With this macro, protobuf's maps have another layout than in Debian's library.
  add_compile_options(-fsanitize=thread -U__SANITIZE_THREAD__)
  add_link_options(-fsanitize=thread)
endif()

# muster_check_closely(): in the ASan build, the libraries of the calling folder and its
# subfolders are optimized, run all checks and guide the fuzzers. This is for code that
# parses bytes or computes a lot.
macro(muster_check_closely)
  set(MUSTER_COMPUTES ON)
endmacro()

# muster_optimize_less(): the release build compiles the calling folder and its subfolders
# at -O1, which takes a third less time. This is for code that runs at startup, for an
# operator, or while it waits for another server. For a part of a library, see COLD in
# muster_unity.
macro(muster_optimize_less)
  add_compile_options("$<$<CONFIG:Release>:${MUSTER_O1}>")
endmacro()
