muster_test(releases_test DEPS muster_core LABELS fast)
