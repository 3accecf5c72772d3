muster_test(sealing_test DEPS muster_storage_rocksdb muster_storage_fault
  LABELS fast)
