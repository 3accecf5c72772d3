foreach(folder ai checks codec configs udp http grpc dns)
  add_subdirectory(${folder})
endforeach()
muster_optimize_less()
muster_library(muster_module_nacos PCH net SUBFOLDERS
  DEPS muster_protocols_nacos muster_protocols_nacos_ai_http muster_protocols_nacos_checks
    muster_protocols_nacos_dns muster_protocols_nacos_grpc muster_frontend_checks re2::re2)
