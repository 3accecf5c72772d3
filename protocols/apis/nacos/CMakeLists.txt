add_subdirectory(ai)
add_subdirectory(clients)
add_subdirectory(checks)
add_subdirectory(codec)
add_subdirectory(configs)
foreach(part udp http naming grpc dns core)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt")
    add_subdirectory(${part})
  endif()
endforeach()
muster_optimize_less()
muster_library(muster_module_nacos PCH net
  DEPS muster_protocols_nacos muster_protocols_nacos_ai_http muster_protocols_nacos_clients
    muster_protocols_nacos_core muster_protocols_nacos_dns muster_protocols_nacos_grpc
    muster_protocols_nacos_naming)
