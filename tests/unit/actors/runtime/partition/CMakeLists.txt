muster_test(partition_views_test DEPS muster_runtime muster_storage_memory
  PCH actors LABELS fast)
