muster_optimize_less()
muster_library(muster_setting_rows DEPS muster_core)
