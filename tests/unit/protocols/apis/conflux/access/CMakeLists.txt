muster_test(conflux_access_test PCH net DEPS muster_protocols_conflux LABELS fast)
