muster_optimize_less()
muster_library(muster_external DEPS muster_core Threads::Threads)
