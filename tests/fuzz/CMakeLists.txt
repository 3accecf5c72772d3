# Every .cpp here is one libFuzzer target, fuzz_NAME. tests/fuzz/run.sh runs them.
muster_check_closely()
file(GLOB sources CONFIGURE_DEPENDS "*.cpp")
add_custom_target(fuzz_targets)
foreach(source ${sources})
  get_filename_component(name ${source} NAME_WE)
  add_executable(fuzz_${name} ${source})
  target_link_libraries(fuzz_${name} PRIVATE muster_protocols_nacos_codec
    muster_protocols_nacos_udp muster_protocols_nacos_grpc
    muster_protocols_base muster_frontend_http
    muster_filter
    muster_protocols_nacos_dns muster_protocols_consul_dns
    muster_options)
  if(name STREQUAL "http2_session")
    muster_use_pch(fuzz_${name} net)
  else()
    muster_use_pch(fuzz_${name} json)
  endif()
  target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
  add_dependencies(fuzz_targets fuzz_${name})
endforeach()
# All of the runtime would be built for one file.
target_sources(fuzz_peer PRIVATE
  "${PROJECT_SOURCE_DIR}/actors/runtime/partition/partition_wire.cpp")
target_link_libraries(fuzz_acl_rules PRIVATE muster_core_consul_acl)
# It needs none of the other front-ends.
set_property(TARGET fuzz_consul_api PROPERTY LINK_LIBRARIES
  muster_protocols_consul_v1 muster_options)
# All of Nacos' handlers would be built for one file.
target_sources(fuzz_archive PRIVATE
  "${PROJECT_SOURCE_DIR}/protocols/apis/nacos/http/transfer/archive.cpp")
target_sources(fuzz_console_call PRIVATE "${PROJECT_SOURCE_DIR}/protocols/apis/console/call.cpp")
set_property(TARGET fuzz_schema PROPERTY LINK_LIBRARIES muster_validation muster_options)
# All of Conflux' door would be built for three files.
foreach(part syntax schema plan)
  target_sources(fuzz_graphql PRIVATE
    "${PROJECT_SOURCE_DIR}/protocols/apis/conflux/graphql/${part}.cpp")
endforeach()

# fuzz_parsers(TARGET FOLDER FILES… DEPS …): these files of protocols/FOLDER are compiled
# into the target, because their library is built without the coverage that guides a fuzzer.
function(fuzz_parsers target folder)
  cmake_parse_arguments(ARG "" "" "FILES;DEPS" ${ARGN})
  list(TRANSFORM ARG_FILES PREPEND "${PROJECT_SOURCE_DIR}/protocols/${folder}/")
  list(TRANSFORM ARG_FILES APPEND ".cpp")
  target_sources(${target} PRIVATE ${ARG_FILES})
  # One compiler run instead of one for each file.
  set_target_properties(${target} PROPERTIES UNITY_BUILD ${MUSTER_UNITY}
    LINK_LIBRARIES "${ARG_DEPS};muster_options")
endfunction()
fuzz_parsers(fuzz_http1_request transport/http FILES head_parser
  DEPS muster_protocols_base)
fuzz_parsers(fuzz_http2_session transport/http2 FILES byte_queue callbacks session stream
  DEPS muster_protocols_net PkgConfig::NGHTTP2)
fuzz_parsers(fuzz_http_response outbound
  FILES gzip_decoder proxy request_writer response_parser urls DEPS muster_protocols_base)
fuzz_parsers(fuzz_grpc_framing transport/grpc FILES framing DEPS muster_protocols_http2)
fuzz_parsers(fuzz_k8s_watch apis/k8s/client FILES object watch_state DEPS muster_protocols_base)
fuzz_parsers(fuzz_federation_frames apis/federation/link FILES frames DEPS muster_protocols_base)
fuzz_parsers(fuzz_xds_request apis/xds/server FILES codec
  DEPS muster_xds_core muster_protocols_grpc absl::hash)
# The library has these files in one object, so the target needs all of them or none.
file(GLOB xds_rules CONFIGURE_DEPENDS RELATIVE "${PROJECT_SOURCE_DIR}/protocols/apis/xds/rules"
  "${PROJECT_SOURCE_DIR}/protocols/apis/xds/rules/*.cpp")
list(TRANSFORM xds_rules REPLACE "\\.cpp$" "")
fuzz_parsers(fuzz_xds_rules apis/xds/rules FILES ${xds_rules} DEPS muster_xds_core)
set_target_properties(fuzz_xds_rules PROPERTIES UNITY_BUILD_BATCH_SIZE 0)
