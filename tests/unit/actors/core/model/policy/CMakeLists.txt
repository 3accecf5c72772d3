muster_test(policy_test PCH model DEPS muster_core)
