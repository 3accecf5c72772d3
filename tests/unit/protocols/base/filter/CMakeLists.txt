muster_test(consul_filter_test DEPS muster_filter LABELS fast)
