muster_test(kafka_test PCH model DEPS muster_protocols_memquorum LABELS fast)
