set(generated ${CMAKE_CURRENT_BINARY_DIR}/envelope.pb)
add_custom_command(OUTPUT ${generated}.cc ${generated}.h DEPENDS envelope.proto
  COMMAND ${Protobuf_PROTOC_EXECUTABLE} --cpp_out=${CMAKE_CURRENT_BINARY_DIR} envelope.proto
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_executable(compare_packages compare.cpp ${generated}.cc ${generated}.h)
set_source_files_properties(${generated}.cc PROPERTIES COMPILE_OPTIONS -w)
target_include_directories(compare_packages SYSTEM PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(compare_packages PRIVATE muster_protocols_nacos_grpc muster_outbound
  muster_protocols_http muster_options ${MUSTER_TCMALLOC})
