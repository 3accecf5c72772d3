# Generated code lives in the build tree only. `muster/x.pb.h` is the include.
set(out "${CMAKE_CURRENT_BINARY_DIR}")
file(GLOB protos CONFIGURE_DEPENDS muster/*.proto)
add_library(muster_proto STATIC ${protos})
protobuf_generate(TARGET muster_proto LANGUAGE cpp
  IMPORT_DIRS ${CMAKE_CURRENT_SOURCE_DIR} PROTOC_OUT_DIR ${out})
target_include_directories(muster_proto SYSTEM PUBLIC ${out})
target_link_libraries(muster_proto PUBLIC protobuf::libprotobuf)

# What other products' clients are generated from: `doors/x.pb.h`.
file(GLOB door_protos CONFIGURE_DEPENDS doors/*.proto)
add_library(muster_door_proto STATIC ${door_protos})
protobuf_generate(TARGET muster_door_proto LANGUAGE cpp
  IMPORT_DIRS ${CMAKE_CURRENT_SOURCE_DIR} PROTOC_OUT_DIR ${out})
target_include_directories(muster_door_proto SYSTEM PUBLIC ${out})
target_link_libraries(muster_door_proto PUBLIC protobuf::libprotobuf)
