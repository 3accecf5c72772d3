muster_test(trace_test DEPS muster_otlp)
