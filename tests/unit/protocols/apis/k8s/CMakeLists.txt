muster_test(k8s_test PCH json DEPS muster_k8s_rules LABELS fast)
