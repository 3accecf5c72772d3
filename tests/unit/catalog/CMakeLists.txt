muster_check_closely()
muster_test(catalog_test PCH model DEPS muster_core)
