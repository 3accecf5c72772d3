muster_test(runtime_test DEPS muster_runtime muster_storage_memory
  muster_storage_rocksdb PCH actors)
