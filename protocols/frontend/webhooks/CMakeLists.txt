muster_optimize_less()
muster_library(muster_frontend_webhooks
  DEPS muster_frontend muster_outbound muster_protocols_probing PCH net)
