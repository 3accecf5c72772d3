muster_library(muster_core_permissions DEPS muster_core PCH model)
