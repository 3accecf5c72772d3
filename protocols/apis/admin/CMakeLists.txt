muster_optimize_less()
muster_library(muster_protocols_admin DEPS muster_breakers muster_frontend PCH net)
