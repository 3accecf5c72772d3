# Its files share one namespace, in which their local names would clash.
muster_test(storage_test PCH model DEPS muster_storage_rocksdb muster_storage_memory
  muster_storage_fault BATCH 1 LABELS fast)
