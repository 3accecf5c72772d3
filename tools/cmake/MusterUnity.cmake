# Unity builds: several source files are compiled as one unit, so that the headers
# and templates they share are processed once. CMake's own UNITY_BUILD names the
# files by absolute paths, which keeps the compiler cache from serving another clone.
option(MUSTER_UNITY "Compile several source files as one unit" ON)

# muster_unity(target SOURCES file… [BATCH n] [ALONE file…] [ISOLATED] [NUMBERED name…]):
# adds the files to the target in batches of equal size.
#   BATCH     the most files in a batch (default 16). A batch should compile within 30
#             seconds, because an edit of one file recompiles all of it.
#   ALONE     files that stay out of the batches and use no precompiled header. Behind one,
#             GCC 12 reports an out-of-bounds copy in some string concatenations that
#             have none; this way the warning can stay on.
#   ISOLATED  each file gets a namespace of its own, so that its names and
#             using-directives cannot reach the others
#   NUMBERED  file-local names of generated code, which get a number in each file
function(muster_unity target)
  cmake_parse_arguments(ARG "ISOLATED" "BATCH" "SOURCES;ALONE;NUMBERED" ${ARGN})
  if(NOT ARG_BATCH)
    set(ARG_BATCH 16)
  endif()
  set_source_files_properties(${ARG_ALONE} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
  set(batched "")
  foreach(source IN LISTS ARG_SOURCES)
    cmake_path(ABSOLUTE_PATH source)
    cmake_path(RELATIVE_PATH source OUTPUT_VARIABLE relative)
    if(MUSTER_UNITY AND NOT relative IN_LIST ARG_ALONE)
      list(APPEND batched "${source}")
    else()
      target_sources(${target} PRIVATE "${source}")
    endif()
  endforeach()
  list(SORT batched)
  list(LENGTH batched count)
  if(count LESS 2)
    target_sources(${target} PRIVATE ${batched})
    return()
  endif()
  math(EXPR batches "(${count} + ${ARG_BATCH} - 1) / ${ARG_BATCH}")
  foreach(number RANGE 1 ${batches})
    math(EXPR first "(${number} - 1) * ${count} / ${batches}")
    math(EXPR length "${number} * ${count} / ${batches} - ${first}")
    list(SUBLIST batched ${first} ${length} files)
    _muster_add_batch(${target} ${number} "${files}" ${ARG_ISOLATED} "${ARG_NUMBERED}")
  endforeach()
  # This warning takes every included file for a header.
  target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
endfunction()

function(_muster_add_batch target number files isolated numbered)
  set(batch "${CMAKE_CURRENT_BINARY_DIR}/${target}_batch_${number}.cpp")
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
  target_sources(${target} PRIVATE "${batch}")
endfunction()
