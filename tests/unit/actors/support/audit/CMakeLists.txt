muster_test(audit_test PCH model DEPS muster_audit muster_storage_rocksdb
  muster_storage_journal LABELS fast)
