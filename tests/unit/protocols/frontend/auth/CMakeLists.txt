muster_test(auth_test PCH node DEPS muster_frontend)
