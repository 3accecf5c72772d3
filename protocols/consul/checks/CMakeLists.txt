muster_library(muster_protocols_consul_checks
  DEPS muster_core muster_protocols_common muster_http_client muster_resolver
  PkgConfig::NGHTTP2)
