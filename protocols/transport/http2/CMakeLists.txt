muster_library(muster_protocols_http2
  DEPS muster_protocols_net PkgConfig::NGHTTP2)
