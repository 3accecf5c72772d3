# Every .cpp here is one libFuzzer target, fuzz_NAME. tests/fuzz/run.sh runs them.
muster_check_closely()
file(GLOB sources CONFIGURE_DEPENDS "*.cpp")
add_custom_target(fuzz_targets)
foreach(source ${sources})
  get_filename_component(name ${source} NAME_WE)
  add_executable(fuzz_${name} ${source})
  target_link_libraries(fuzz_${name} PRIVATE muster_protocols_nacos_codec
    muster_protocols_nacos_udp muster_protocols_nacos_grpc
    muster_protocols_common muster_protocols_http
    muster_filter
    muster_protocols_nacos_dns muster_protocols_consul_dns
    muster_options)
  muster_use_pch(fuzz_${name} json)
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
  "${PROJECT_SOURCE_DIR}/protocols/nacos/http/transfer/archive.cpp")
target_sources(fuzz_console_call PRIVATE "${PROJECT_SOURCE_DIR}/protocols/console/call.cpp")
# All of Conflux' door would be built for four files.
foreach(file content documents schema schema_pieces)
  target_sources(fuzz_schema PRIVATE "${PROJECT_SOURCE_DIR}/protocols/conflux/guards/${file}.cpp")
endforeach()
set_property(TARGET fuzz_schema PROPERTY LINK_LIBRARIES
  muster_protocols_common muster_frontend_fields re2::re2 ${MUSTER_YAML} ${MUSTER_TOML} muster_options)
# All of Conflux' door would be built for three files.
foreach(part syntax schema plan)
  target_sources(fuzz_graphql PRIVATE
    "${PROJECT_SOURCE_DIR}/protocols/conflux/graphql/${part}.cpp")
endforeach()
