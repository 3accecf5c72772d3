muster_optimize_less()
add_executable(musterd-fault musterd_fault.cpp)
target_link_libraries(musterd-fault PRIVATE muster_application
  muster_storage_fault muster_options)
set_target_properties(musterd-fault PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})

add_executable(musterd-change-row change_row.cpp)
target_link_libraries(musterd-change-row PRIVATE muster_storage_rocksdb
  muster_options)
set_target_properties(musterd-change-row PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
muster_use_pch(musterd-fault plain)
muster_use_pch(musterd-change-row model)
