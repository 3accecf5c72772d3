muster_check_closely()
muster_test(contract_test DEPS muster_storage_memory muster_storage_rocksdb
  BATCH 1 LABELS fast)
