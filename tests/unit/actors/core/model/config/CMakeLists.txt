muster_test(config_admin_test PCH model DEPS muster_core)
