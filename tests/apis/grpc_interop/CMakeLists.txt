muster_optimize_less()
# Apart, since generated code does not pass our warnings.
add_library(grpc_interop_proto STATIC test_service.proto health.proto)
set(out "${CMAKE_CURRENT_BINARY_DIR}/proto")
file(MAKE_DIRECTORY ${out})
protobuf_generate(TARGET grpc_interop_proto LANGUAGE cpp
  IMPORT_DIRS ${CMAKE_CURRENT_SOURCE_DIR} PROTOC_OUT_DIR ${out})
target_include_directories(grpc_interop_proto SYSTEM PUBLIC ${out})
target_link_libraries(grpc_interop_proto PUBLIC protobuf::libprotobuf)

add_executable(grpc-interop-server server.cpp test_service.cpp health.cpp)
target_link_libraries(grpc-interop-server PRIVATE muster_protocols_grpc
  grpc_interop_proto muster_options)
set_target_properties(grpc-interop-server PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
muster_use_pch(grpc-interop-server net)
