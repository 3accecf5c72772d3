muster_test(oidc_test PCH json DEPS muster_oidc LABELS fast)
