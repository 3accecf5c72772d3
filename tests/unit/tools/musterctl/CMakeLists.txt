muster_test(musterctl_test PCH model DEPS muster_ctl LABELS fast)
