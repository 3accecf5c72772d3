muster_optimize_less()
muster_library(muster_protocols_nacos_clients
  DEPS muster_protocols_nacos PCH net)
