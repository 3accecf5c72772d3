muster_library(muster_protocols_dns_server
  DEPS muster_protocols_dns muster_protocols_net prometheus-cpp::core PCH net)
