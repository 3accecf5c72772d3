muster_test(releases_test PCH model DEPS muster_core LABELS fast)
