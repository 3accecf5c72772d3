muster_check_closely()
muster_test(ai_registry_test PCH model DEPS muster_core)
