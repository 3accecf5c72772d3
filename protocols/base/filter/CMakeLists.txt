muster_check_closely()
muster_library(muster_filter DEPS muster_core re2::re2)
