muster_test(database_test DEPS muster_core)
