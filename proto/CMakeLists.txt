# Generated code lives in the build tree only. Further arguments go to muster_unity.
function(add_proto_library name folder)
  set(out "${CMAKE_CURRENT_BINARY_DIR}")
  file(GLOB protos CONFIGURE_DEPENDS ${folder}/*.proto)
  protobuf_generate(PROTOS ${protos} OUT_VAR generated LANGUAGE cpp
    IMPORT_DIRS ${CMAKE_CURRENT_SOURCE_DIR} PROTOC_OUT_DIR ${out})
  set(headers ${generated})
  list(FILTER headers INCLUDE REGEX "\\.h$")
  list(FILTER generated INCLUDE REGEX "\\.cc$")
  add_library(${name} STATIC ${headers})
  muster_unity(${name} SOURCES ${generated} NUMBERED schemas file_default_instances ${ARGN})
  target_compile_options(${name} PRIVATE ${MUSTER_COVERAGE})
  target_include_directories(${name} SYSTEM PUBLIC ${out})
  target_link_libraries(${name} PUBLIC protobuf::libprotobuf)
endfunction()

# Included as `muster/x.pb.h`.
add_proto_library(muster_proto muster COLD
  "muster/apollo_(access|items|migration|nacos|releases|structure)"
  "muster/(ai|checks|config_admin|conflux|consul|federation|import|join|lock|quota)"
  "muster/(administration|bridge|change|orphans|policy|rollout|suspension|sync|watchers)")
# The definitions that other products' clients are generated from: `doors/x.pb.h`.
add_proto_library(muster_door_proto doors)
# The parts of Envoy's and Istio's APIs that Muster uses: `xds/x.pb.h`.
add_proto_library(muster_xds_proto xds)
target_compile_options(muster_xds_proto PRIVATE "$<$<CONFIG:Release>:${MUSTER_O1}>")
# What bridges send and do not store: `bridge/x.pb.h`.
add_proto_library(muster_bridge_proto bridge COLD bridge/)
target_link_libraries(muster_bridge_proto PUBLIC muster_proto)
# What host agents exchange with the cluster: `agents/x.pb.h`.
add_proto_library(muster_agents_proto agents COLD agents/)
