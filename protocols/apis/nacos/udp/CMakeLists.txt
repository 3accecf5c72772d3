muster_check_closely()
muster_library(muster_protocols_nacos_udp
  DEPS muster_protocols_nacos_codec muster_frontend PCH net)
