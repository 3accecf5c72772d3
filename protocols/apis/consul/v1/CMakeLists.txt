muster_check_closely()
muster_library(muster_protocols_consul_v1
  DEPS muster_frontend muster_core_consul_acl
    muster_filter muster_protocols_consul_dns muster_tls
  PCH json SUBFOLDERS BATCH 26
  COLD cluster/ mesh/ "acl/(jwt|login|policies|tokens)" "services/(console|namespaces)")
