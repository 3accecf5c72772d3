muster_test(cluster_test DEPS muster_runtime muster_storage_memory
  PCH actors)
