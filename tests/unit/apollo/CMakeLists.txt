muster_test(apollo_test DEPS muster_core LABELS fast)
