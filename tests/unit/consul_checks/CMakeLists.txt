muster_test(consul_checks_test PCH model
  DEPS muster_protocols_consul_checks muster_tls)
