muster_test(bridge_test PCH model DEPS muster_bridge_rules LABELS fast)
