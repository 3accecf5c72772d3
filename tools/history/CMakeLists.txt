muster_check_closely()
muster_library(muster_history DEPS muster_core Boost::json)
add_executable(history_check tool/main.cpp)
target_link_libraries(history_check PRIVATE muster_history muster_options)
