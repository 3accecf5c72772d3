muster_library(muster_protocols_http DEPS muster_protocols_net muster_protocols_http2 PCH net
  COLD websocket)
