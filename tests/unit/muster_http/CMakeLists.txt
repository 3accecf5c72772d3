muster_test(muster_http_test DEPS muster_protocols_muster muster_storage_memory
  PCH net)
