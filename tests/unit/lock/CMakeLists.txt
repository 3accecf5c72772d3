muster_test(lock_test DEPS muster_core LABELS fast)
