muster_optimize_less()
muster_library(muster_config_folder DEPS muster_core Boost::headers Boost::json PCH json)
target_link_libraries(muster_config_folder PRIVATE yaml-cpp)
