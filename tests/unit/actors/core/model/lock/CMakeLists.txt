muster_test(lock_test PCH model DEPS muster_core LABELS fast)
