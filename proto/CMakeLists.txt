# Generated code lives in the build tree only. `muster/x.pb.h` is the include.
set(out "${CMAKE_CURRENT_BINARY_DIR}")
add_library(muster_proto STATIC muster/otlp.proto
  muster/record.proto muster/command.proto
  muster/query.proto muster/raft.proto muster/peer.proto muster/journal.proto
  muster/audit.proto muster/catalog.proto muster/import.proto)
protobuf_generate(TARGET muster_proto LANGUAGE cpp
  IMPORT_DIRS ${CMAKE_CURRENT_SOURCE_DIR} PROTOC_OUT_DIR ${out})
target_include_directories(muster_proto SYSTEM PUBLIC ${out})
target_link_libraries(muster_proto PUBLIC protobuf::libprotobuf)
