muster_test(memory_test PCH model DEPS muster_core LABELS fast)
