muster_test(conflux_guards_test DEPS muster_protocols_conflux PCH net LABELS fast)
