muster_check_closely()
muster_optimize_less()
muster_library(muster_validation PCH json DEPS muster_protocols_base)
target_link_libraries(muster_validation PRIVATE muster_fields re2::re2 ${MUSTER_TOML})
