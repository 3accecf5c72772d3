muster_test(node_test PCH node DEPS muster_application muster_runtime
  muster_frontend muster_node_security)
