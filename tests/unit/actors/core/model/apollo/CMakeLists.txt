muster_test(apollo_test PCH model DEPS muster_core LABELS fast)
