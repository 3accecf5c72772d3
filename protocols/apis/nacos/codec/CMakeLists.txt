muster_check_closely()
muster_library(muster_protocols_nacos_codec
  DEPS muster_frontend PCH net)
