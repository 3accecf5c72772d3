muster_test(kafka_test PCH model DEPS muster_core LABELS fast)
