muster_test(muster_http_test DEPS muster_protocols_admin muster_storage_memory
  PCH net)
