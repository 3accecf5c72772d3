muster_test(config_admin_test DEPS muster_core)
