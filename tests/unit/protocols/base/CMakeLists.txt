muster_test(protocols_common_test PCH node DEPS muster_frontend)
