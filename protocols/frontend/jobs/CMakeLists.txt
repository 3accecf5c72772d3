muster_optimize_less()
muster_library(muster_frontend_jobs DEPS muster_protocols_common PCH net)
