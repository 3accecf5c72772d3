muster_test(xds_test PCH json DEPS muster_xds_core LABELS fast)
