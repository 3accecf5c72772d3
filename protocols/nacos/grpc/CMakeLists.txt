muster_library(muster_protocols_nacos_grpc
  DEPS muster_protocols_grpc muster_protocols_common muster_protocols_nacos_codec
  PCH net)
target_link_libraries(muster_protocols_nacos_grpc PRIVATE muster_protocols_nacos_configs)
# The same false alarm of GCC 12 as in ../../CMakeLists.txt, at the sanitizers'
# optimisation.
if(MUSTER_SANITIZE AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  target_compile_options(muster_protocols_nacos_grpc PRIVATE
    -Wno-mismatched-new-delete)
endif()
target_link_libraries(muster_protocols_nacos_grpc PRIVATE
  muster_protocols_nacos_ai)
