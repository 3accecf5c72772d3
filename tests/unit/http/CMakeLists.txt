muster_test(http_test PCH net DEPS muster_protocols_http muster_tls)
