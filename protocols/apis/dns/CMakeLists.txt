muster_optimize_less()
muster_library(muster_module_dns PCH net DEPS muster_protocols_dns_server)
