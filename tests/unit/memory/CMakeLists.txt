muster_test(memory_test DEPS muster_core LABELS fast)
