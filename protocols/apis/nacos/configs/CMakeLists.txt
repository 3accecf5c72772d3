muster_library(muster_protocols_nacos_configs
  DEPS muster_protocols_nacos_codec muster_protocols_common
       muster_frontend_store PCH net)
