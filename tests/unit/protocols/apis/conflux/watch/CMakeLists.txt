muster_test(conflux_watch_test PCH json DEPS muster_protocols_conflux LABELS fast)
