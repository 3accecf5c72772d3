muster_test(journal_test PCH model DEPS muster_storage_journal LABELS fast)
