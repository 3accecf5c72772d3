muster_test(database_test PCH model DEPS muster_core)
