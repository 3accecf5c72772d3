muster_test(http_test PCH node DEPS muster_frontend_http muster_tls)
