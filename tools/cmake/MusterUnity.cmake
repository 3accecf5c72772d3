# Unity builds: several source files are compiled as one unit, so that the headers
# and templates they share are processed once. CMake's own UNITY_BUILD names the
# files by absolute paths, which keeps the compiler cache from serving another clone.
option(MUSTER_UNITY "Compile several source files as one unit" ON)

# muster_unity(target SOURCES file… [BATCH n] [COLD regex…] [ALONE file…] [ISOLATED]
#              [NUMBERED name…]): adds the files to the target in batches of equal size.
#   BATCH     the most files in a batch (default 16). A batch should compile within a
#             minute, because an edit of one file recompiles all of it.
#   COLD      the start of the paths, relative to the calling folder, of files that are on
#             no frequent request's path. They are optimized as by muster_optimize_less,
#             in batches that are half as large again.
#   ALONE     files that stay out of the batches and use no precompiled header. Behind one,
#             GCC 12 reports an out-of-bounds copy in some string concatenations that
#             have none; this way the warning can stay on.
#   ISOLATED  each file gets a namespace of its own, so that its names and
#             using-directives cannot reach the others
#   NUMBERED  file-local names of generated code, which get a number in each file
function(muster_unity target)
  cmake_parse_arguments(ARG "ISOLATED" "BATCH" "SOURCES;COLD;ALONE;NUMBERED" ${ARGN})
  if(NOT ARG_BATCH)
    set(ARG_BATCH 16)
  endif()
  set_source_files_properties(${ARG_ALONE} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
  set(hot "")
  set(cold "")
  set(paths "")
  list(JOIN ARG_COLD "|" cold_paths)
  foreach(source IN LISTS ARG_SOURCES)
    cmake_path(ABSOLUTE_PATH source)
    cmake_path(RELATIVE_PATH source OUTPUT_VARIABLE relative)
    cmake_path(IS_PREFIX CMAKE_CURRENT_BINARY_DIR "${source}" is_generated)
    if(is_generated)
      cmake_path(RELATIVE_PATH source BASE_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}"
        OUTPUT_VARIABLE relative)
    endif()
    list(APPEND paths "${relative}")
    if(NOT MUSTER_UNITY OR relative IN_LIST ARG_ALONE)
      target_sources(${target} PRIVATE "${source}")
    elseif(ARG_COLD AND relative MATCHES "^(${cold_paths})")
      list(APPEND cold "${source}")
    else()
      list(APPEND hot "${source}")
    endif()
  endforeach()
  foreach(pattern IN LISTS ARG_COLD)
    if(NOT ";${paths}" MATCHES ";(${pattern})")
      message(SEND_ERROR "${target} has no file that matches COLD ${pattern}")
    endif()
  endforeach()
  # The linker keeps the first copy of an inline function, so the optimized ones go first.
  _muster_add_batches(units ${target} ${target} "${hot}" ${ARG_BATCH})
  math(EXPR size "${ARG_BATCH} * 3 / 2")
  _muster_add_batches(units ${target} ${target}_cold "${cold}" ${size})
  set_source_files_properties(${units} PROPERTIES
    COMPILE_OPTIONS "$<$<CONFIG:Release>:${MUSTER_O1}>")
endfunction()

# Adds `sources` in batches of at most `size` files, and lists the added units in `out`.
# It reads the ARG_ variables of muster_unity.
function(_muster_add_batches out target name sources size)
  list(SORT sources)
  list(LENGTH sources count)
  set(units ${sources})
  if(count GREATER 1)
    set(units "")
    math(EXPR batches "(${count} + ${size} - 1) / ${size}")
    foreach(number RANGE 1 ${batches})
      math(EXPR first "(${number} - 1) * ${count} / ${batches}")
      math(EXPR length "${number} * ${count} / ${batches} - ${first}")
      list(SUBLIST sources ${first} ${length} files)
      set(batch "${CMAKE_CURRENT_BINARY_DIR}/${name}_batch_${number}.cpp")
      _muster_write_batch("${batch}" "${files}" ${ARG_ISOLATED} "${ARG_NUMBERED}")
      list(APPEND units "${batch}")
    endforeach()
    # This warning takes every included file for a header.
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
  endif()
  target_sources(${target} PRIVATE ${units})
  set(${out} ${units} PARENT_SCOPE)
endfunction()

function(_muster_write_batch batch files isolated numbered)
  set(names "")
  foreach(file IN LISTS files)
    cmake_path(IS_PREFIX CMAKE_CURRENT_BINARY_DIR "${file}" is_generated)
    if(is_generated)
      cmake_path(RELATIVE_PATH file BASE_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}")
    else()
      cmake_path(RELATIVE_PATH file BASE_DIRECTORY "${CMAKE_SOURCE_DIR}")
    endif()
    list(APPEND names "${file}")
  endforeach()
  if(isolated)
    # Its text depends on what the files include, so it is written at build time.
    set(script "${CMAKE_SOURCE_DIR}/tools/cmake/IsolatedBatch.cmake")
    add_custom_command(OUTPUT "${batch}"
      COMMAND ${CMAKE_COMMAND} "-DROOT=${CMAKE_SOURCE_DIR}" "-DFILES=${names}"
        "-DOUTPUT=${batch}" -P "${script}"
      DEPENDS ${files} "${script}" VERBATIM)
  else()
    set(text "")
    foreach(name IN LISTS names)
      list(FIND names "${name}" position)
      foreach(local IN LISTS numbered)
        string(APPEND text "#undef ${local}\n#define ${local} ${local}_${position}\n")
      endforeach()
      string(APPEND text "#include \"${name}\"\n")
    endforeach()
    file(CONFIGURE OUTPUT "${batch}" CONTENT "${text}")
  endif()
endfunction()
