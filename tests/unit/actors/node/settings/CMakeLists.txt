muster_test(settings_test DEPS muster_settings)
