muster_optimize_less()
muster_library(muster_node_security
  DEPS muster_frontend muster_protocols_probing muster_runtime
  muster_settings muster_frontend_module muster_tls PCH node)
