muster_test(history_test DEPS muster_history LABELS fast)
