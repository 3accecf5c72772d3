# Generated code lives in the build tree only. `muster/x.pb.h` is the include.
set(out "${CMAKE_CURRENT_BINARY_DIR}")
file(GLOB protos CONFIGURE_DEPENDS muster/*.proto)
add_library(muster_proto STATIC ${protos})
protobuf_generate(TARGET muster_proto LANGUAGE cpp
  IMPORT_DIRS ${CMAKE_CURRENT_SOURCE_DIR} PROTOC_OUT_DIR ${out})
target_include_directories(muster_proto SYSTEM PUBLIC ${out})
target_link_libraries(muster_proto PUBLIC protobuf::libprotobuf)
