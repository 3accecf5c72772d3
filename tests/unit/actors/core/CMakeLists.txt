# Before the closer checks: nobody mends generated code.
add_library(notes_proto STATIC notes.proto)
protobuf_generate(TARGET notes_proto LANGUAGE cpp
  IMPORT_DIRS ${CMAKE_CURRENT_SOURCE_DIR}
  PROTOC_OUT_DIR ${CMAKE_CURRENT_BINARY_DIR})
target_include_directories(notes_proto SYSTEM PUBLIC ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(notes_proto PUBLIC protobuf::libprotobuf)
target_compile_options(notes_proto PRIVATE "$<$<CONFIG:Release>:${MUSTER_OG}>")

muster_check_closely()
muster_test(core_test PCH model DEPS muster_core notes_proto)
