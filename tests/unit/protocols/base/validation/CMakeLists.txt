muster_test(validation_test DEPS muster_validation PCH json LABELS fast)
