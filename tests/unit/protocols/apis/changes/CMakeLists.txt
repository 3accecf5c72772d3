muster_test(outage_tracker_test PCH model DEPS muster_core)
