muster_library(muster_protocols_grpc
  DEPS muster_core muster_protocols_http2 ZLIB::ZLIB PCH net)
