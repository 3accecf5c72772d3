muster_test(trace_test PCH model DEPS muster_otlp)
