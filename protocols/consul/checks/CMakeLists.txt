muster_optimize_less()
muster_library(muster_protocols_consul_checks PCH json
  DEPS muster_core muster_protocols_common muster_outbound muster_resolver
  muster_protocols_probing PkgConfig::NGHTTP2)
