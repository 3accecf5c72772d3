muster_optimize_less()
muster_library(muster_protocols_sample PCH net DEPS muster_frontend_module)
muster_module_list(specs entries ${MUSTER_MODULES}
  tests/apis/sample
  tests/apis/sample_login
  tests/apis/sample_keys)
add_executable(musterd-sample $<TARGET_OBJECTS:muster_main> ${specs} ${entries})
target_link_libraries(musterd-sample PRIVATE muster_application ${entries_libraries} muster_options)
set_target_properties(musterd-sample PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
muster_use_pch(musterd-sample plain)
