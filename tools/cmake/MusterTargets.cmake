# muster_link_statically(pattern): imported shared libraries whose target's name
# matches are linked from the archive beside them, where there is one. Calls
# into them then need no table of addresses and thread-locals no look-up: a
# fifth of a gRPC call.
function(muster_link_statically pattern)
  get_directory_property(targets IMPORTED_TARGETS)
  foreach(target IN LISTS targets)
    if(NOT target MATCHES "${pattern}")
      continue()
    endif()
    get_target_property(configurations ${target} IMPORTED_CONFIGURATIONS)
    foreach(configuration IN LISTS configurations)
      set(property IMPORTED_LOCATION_${configuration})
      get_target_property(shared ${target} ${property})
      string(REGEX REPLACE "\\.so[.0-9]*$" ".a" archive "${shared}")
      if(EXISTS "${archive}")
        set_target_properties(${target} PROPERTIES ${property} "${archive}")
      endif()
    endforeach()
  endforeach()
endfunction()

# muster_library(name DEPS … [PCH kind] [SUBFOLDERS] [BATCH n] [COLD regex…] [ALONE file…]
# [SOURCES file…]): a static library of the .cpp files of the calling folder, or of SOURCES.
# SUBFOLDERS adds those of the subfolders that have no CMakeLists.txt of their own.
# BATCH, COLD and ALONE: see muster_unity.
function(muster_library name)
  cmake_parse_arguments(ARG "SUBFOLDERS" "PCH;BATCH" "DEPS;COLD;ALONE;SOURCES" ${ARGN})
  set(sources ${ARG_SOURCES})
  if(NOT sources)
    file(GLOB sources CONFIGURE_DEPENDS "*.cpp")
  endif()
  if(ARG_SUBFOLDERS)
    file(GLOB nested CONFIGURE_DEPENDS "*/*.cpp")
    foreach(source IN LISTS nested)
      cmake_path(REPLACE_FILENAME source CMakeLists.txt OUTPUT_VARIABLE own_library)
      if(NOT EXISTS "${own_library}")
        list(APPEND sources "${source}")
      endif()
    endforeach()
  endif()
  if(NOT sources) # headers only
    add_library(${name} INTERFACE)
    target_link_libraries(${name} INTERFACE ${ARG_DEPS})
    return()
  endif()
  add_library(${name} STATIC)
  muster_unity(${name} SOURCES ${sources} BATCH ${ARG_BATCH} COLD ${ARG_COLD} ALONE ${ARG_ALONE})
  target_link_libraries(${name} PUBLIC ${ARG_DEPS} PRIVATE muster_options)
  muster_use_pch(${name} "${ARG_PCH}")
endfunction()

# One precompiled header per kind (MusterDependencies.cmake), shared by all targets
# that name it. Without a kind it is `plain`.
function(muster_use_pch name kind)
  if(NOT kind)
    set(kind plain)
  endif()
  set(pch muster_pch_${kind})
  if(MUSTER_COMPUTES AND MUSTER_CLOSE_CHECKS)
    string(APPEND pch _closely)
    target_compile_options(${name} PRIVATE ${MUSTER_CLOSE_CHECKS})
  endif()
  get_target_property(type ${name} TYPE)
  if(type STREQUAL "EXECUTABLE")
    # GCC takes a precompiled header only with the very flags it was made with:
    # -fPIC, as for libraries, and not an executable's -fPIE.
    set_target_properties(${name} PROPERTIES POSITION_INDEPENDENT_CODE OFF)
    target_compile_options(${name} PRIVATE -fPIC)
  endif()
  target_compile_definitions(${name} PRIVATE
    $<TARGET_PROPERTY:${pch},COMPILE_DEFINITIONS>)
  target_precompile_headers(${name} REUSE_FROM ${pch})
endfunction()

# muster_add_pch(kind DEPS … HEADERS header… [OWN header…]): OWN are our own headers. A build
# without unity batches leaves them out, so that an editor shows a missing include.
function(muster_add_pch kind)
  cmake_parse_arguments(ARG "" "" "DEPS;HEADERS;OWN" ${ARGN})
  if(MUSTER_UNITY)
    list(APPEND ARG_HEADERS ${ARG_OWN})
  endif()
  set(stub "${CMAKE_BINARY_DIR}/pch/${kind}.cpp")
  if(NOT EXISTS "${stub}")
    file(WRITE "${stub}" "// Precompiles the headers named in CMake.\n")
  endif()
  set(launcher "${CMAKE_SOURCE_DIR}/tools/lib/pch_sum.sh")
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    list(APPEND launcher ${CMAKE_CXX_COMPILER_LAUNCHER})
  endif()
  # The second is for `muster_check_closely`. Each is made only if it is used.
  foreach(pch muster_pch_${kind} muster_pch_${kind}_closely)
    add_library(${pch} STATIC EXCLUDE_FROM_ALL "${stub}")
    target_link_libraries(${pch} PUBLIC ${ARG_DEPS} fmt::fmt PRIVATE muster_options)
    target_precompile_headers(${pch} PRIVATE ${ARG_HEADERS})
    if(MUSTER_CCACHE)
      set_property(TARGET ${pch} PROPERTY CXX_COMPILER_LAUNCHER ${launcher})
    endif()
  endforeach()
  target_compile_options(muster_pch_${kind}_closely PRIVATE ${MUSTER_CLOSE_CHECKS})
endfunction()

# muster_test(name DEPS … [PCH kind] [LABELS …] [BATCH n] [ALONE file…]): a doctest
# program of all .cpp files of the calling folder, registered with ctest.
function(muster_test name)
  cmake_parse_arguments(ARG "" "PCH;BATCH" "DEPS;LABELS;ALONE" ${ARGN})
  file(GLOB sources CONFIGURE_DEPENDS "*.cpp")
  add_executable(${name})
  muster_unity(${name} SOURCES ${sources} BATCH ${ARG_BATCH} ALONE ${ARG_ALONE} ISOLATED)
  target_link_libraries(${name} PRIVATE ${ARG_DEPS} muster_test_main
    muster_options)
  # doctest's macros use __COUNTER__. A source's options come after those of muster_options.
  get_target_property(units ${name} SOURCES)
  set_source_files_properties(${units} PROPERTIES
    COMPILE_OPTIONS $<$<CXX_COMPILER_ID:Clang>:-Wno-c2y-extensions>)
  # Test code takes longer to optimize than to run. The code under test stays optimized.
  target_compile_options(${name} PRIVATE "$<$<CONFIG:Release>:${MUSTER_OG}>")
  # Assertions compile faster without a try block of their own. An exception ends the case.
  target_compile_definitions(${name} PRIVATE $<$<CONFIG:Release>:DOCTEST_CONFIG_SUPER_FAST_ASSERTS>)
  if(MUSTER_COMPUTES)
    target_compile_options(${name} PRIVATE ${MUSTER_BYTE_CHECKS})
    set(MUSTER_COMPUTES OFF)
  endif()
  muster_use_pch(${name} "${ARG_PCH}")
  add_test(NAME ${name} COMMAND ${name})
  add_dependencies(unit_tests ${name})
  if(name IN_LIST MUSTER_ALWAYS_SANITIZED)
    list(APPEND ARG_LABELS always_sanitized)
  endif()
  if(ARG_LABELS)
    set_tests_properties(${name} PROPERTIES LABELS "${ARG_LABELS}")
  endif()
endfunction()
