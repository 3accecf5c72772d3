muster_library(muster_protocols_http
  DEPS muster_protocols_net muster_protocols_http2 muster_protocols_pipeline PCH net BATCH 20
  COLD websocket)
