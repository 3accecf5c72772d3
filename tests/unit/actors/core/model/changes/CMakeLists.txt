muster_test(changes_test PCH model DEPS muster_core)
