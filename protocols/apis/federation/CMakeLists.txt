muster_optimize_less()
muster_library(muster_protocols_federation PCH net SUBFOLDERS BATCH 20
  DEPS muster_protocols_net muster_outbound muster_frontend)
