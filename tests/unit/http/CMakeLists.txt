muster_test(http_test PCH node DEPS muster_protocols_http muster_tls)
