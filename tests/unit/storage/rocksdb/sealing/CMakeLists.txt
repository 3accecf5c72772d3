muster_test(sealing_test PCH model DEPS muster_storage_rocksdb muster_storage_fault
  LABELS fast)
