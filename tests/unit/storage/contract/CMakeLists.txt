muster_check_closely()
# Its files share one namespace, in which their local names would clash.
muster_test(contract_test PCH model DEPS muster_storage_memory muster_storage_rocksdb
  BATCH 1 LABELS fast)
