muster_optimize_less()
muster_check_closely()
muster_library(muster_fields PCH json DEPS muster_protocols_base)
target_link_libraries(muster_fields PRIVATE re2::re2 ${MUSTER_YAML})
