muster_test(kafka_test DEPS muster_protocols_memquorum LABELS fast)
