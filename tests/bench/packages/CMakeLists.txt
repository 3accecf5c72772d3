# This runs when configuring, because the linters need the header without a build of this target.
execute_process(COMMAND ${Protobuf_PROTOC_EXECUTABLE} --cpp_out=${CMAKE_CURRENT_BINARY_DIR}
  envelope.proto WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} COMMAND_ERROR_IS_FATAL ANY)
add_executable(compare_packages EXCLUDE_FROM_ALL compare.cpp
  ${CMAKE_CURRENT_BINARY_DIR}/envelope.pb.cc)
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/envelope.pb.cc PROPERTIES COMPILE_OPTIONS -w)
target_include_directories(compare_packages SYSTEM PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(compare_packages PRIVATE muster_protocols_nacos_grpc muster_options
  ${MUSTER_TCMALLOC})
