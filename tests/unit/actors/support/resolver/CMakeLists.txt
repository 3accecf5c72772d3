muster_test(resolver_test DEPS muster_resolver LABELS fast)
