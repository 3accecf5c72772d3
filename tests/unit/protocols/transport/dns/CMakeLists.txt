muster_test(dns_test PCH model DEPS muster_protocols_dns muster_protocols_nacos_dns
  muster_protocols_consul_dns LABELS fast)
