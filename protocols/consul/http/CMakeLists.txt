muster_library(muster_protocols_consul_http
  DEPS muster_protocols_consul_v1 muster_protocols_consul_checks
    muster_protocols_pipeline PCH net)
