# The host agent is a program of its own, so that it does not load the libraries of musterctl's
# other commands, and those commands do not load gRPC.
add_subdirectory(config)
muster_optimize_less()
# GCC does not see that Asio's coroutine frames are freed by the allocator that made them.
add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-mismatched-new-delete>)
file(GLOB sources CONFIGURE_DEPENDS "*.cpp")
muster_library(muster_agent SOURCES ${sources} "${CMAKE_SOURCE_DIR}/tools/client/files.cpp"
  PCH net BATCH 8
  DEPS muster_agent_config muster_agents_proto muster_protocols_consul_v1
    muster_protocols_consul_checks muster_protocols_dns_server muster_outbound muster_version
    gRPC::grpc++ spdlog::spdlog)
add_executable(muster-agent tool/main.cpp)
target_compile_options(muster-agent PRIVATE -g1)
target_link_libraries(muster-agent PRIVATE muster_agent muster_options)
set_target_properties(muster-agent PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
