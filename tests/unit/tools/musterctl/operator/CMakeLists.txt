muster_test(operator_test DEPS muster_operator_plan muster_core PCH json LABELS fast)
