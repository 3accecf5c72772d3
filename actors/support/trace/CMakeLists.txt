muster_library(muster_trace DEPS muster_core PCH model)
