muster_optimize_less()
muster_library(muster_protocols_console DEPS muster_frontend_http muster_frontend PCH net)

find_program(MUSTER_NODE node REQUIRED)
find_program(MUSTER_NPM npm REQUIRED)

# npm checks each package against its hash in the lock file, and runs none of their scripts.
set(manifests "${CMAKE_CURRENT_SOURCE_DIR}/package.json"
  "${CMAKE_CURRENT_SOURCE_DIR}/package-lock.json")
add_custom_command(OUTPUT packages.stamp
  COMMAND ${CMAKE_COMMAND} -E copy ${manifests} .
  COMMAND ${MUSTER_NPM} ci --ignore-scripts --prefer-offline --no-audit --no-fund
    --no-update-notifier
  COMMAND ${CMAKE_COMMAND} -E touch packages.stamp
  DEPENDS ${manifests} COMMENT "Installing the console's npm packages" VERBATIM)

file(GLOB_RECURSE paths CONFIGURE_DEPENDS "web/*")
set(script "${CMAKE_SOURCE_DIR}/tools/cmake/Embed.cmake")
add_custom_command(OUTPUT embedded.cpp BYPRODUCTS licenses.txt
  COMMAND ${MUSTER_NODE} "${CMAKE_CURRENT_SOURCE_DIR}/build.cjs" node_modules .
  COMMAND ${CMAKE_COMMAND} "-DFOLDER=${CMAKE_CURRENT_BINARY_DIR}/web"
    -DOUTPUT=embedded.cpp -P "${script}"
  DEPENDS ${paths} "${script}" build.cjs "${CMAKE_CURRENT_BINARY_DIR}/packages.stamp" VERBATIM)
target_sources(muster_protocols_console PRIVATE embedded.cpp)
set_source_files_properties(embedded.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON
  COMPILE_OPTIONS -Wno-overlength-strings)
