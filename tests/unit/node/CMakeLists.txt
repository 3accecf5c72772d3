muster_test(node_test PCH net DEPS muster_application muster_runtime
  muster_protocols_common)
