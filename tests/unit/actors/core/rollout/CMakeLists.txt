muster_test(rollout_test PCH model DEPS muster_core)
