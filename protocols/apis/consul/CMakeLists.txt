foreach(part checks dns v1 http agents)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt")
    add_subdirectory(${part})
  endif()
endforeach()
muster_optimize_less()
muster_library(muster_module_consul PCH net
  DEPS muster_protocols_consul_http muster_protocols_consul_dns muster_outbound)
