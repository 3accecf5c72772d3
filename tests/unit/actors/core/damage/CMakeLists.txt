muster_test(damage_tracker_test PCH plain DEPS muster_core LABELS fast)
