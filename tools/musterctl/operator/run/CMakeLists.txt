# It uses the node client of muster_ctl, which in turn starts it.
muster_library(muster_operator PCH net DEPS muster_operator_plan muster_ctl)
target_compile_options(muster_operator PRIVATE "$<$<CONFIG:Release>:${MUSTER_OG}>")
