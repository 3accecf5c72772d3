muster_optimize_less()
muster_library(muster_protocols_console DEPS muster_protocols_http muster_frontend_watch PCH net)

file(GLOB_RECURSE pages CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}/web" "web/*")
list(TRANSFORM pages PREPEND "${CMAKE_CURRENT_SOURCE_DIR}/web/" OUTPUT_VARIABLE paths)
set(script "${CMAKE_SOURCE_DIR}/tools/cmake/Embed.cmake")
add_custom_command(OUTPUT embedded.cpp
  COMMAND ${CMAKE_COMMAND} "-DFOLDER=${CMAKE_CURRENT_SOURCE_DIR}/web" "-DFILES=${pages}"
    -DOUTPUT=embedded.cpp -P "${script}"
  DEPENDS ${paths} "${script}" VERBATIM)
target_sources(muster_protocols_console PRIVATE embedded.cpp)
set_source_files_properties(embedded.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON
  COMPILE_OPTIONS -Wno-overlength-strings)
