muster_optimize_less()
muster_library(muster_node_debug DEPS muster_settings muster_zip)
target_link_libraries(muster_node_debug PRIVATE absl::symbolize)
