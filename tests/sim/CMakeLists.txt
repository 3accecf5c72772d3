# Whole groups in one thread and virtual time. `raft_sim` replays a seed.
muster_check_closely()
file(GLOB sim_sources CONFIGURE_DEPENDS
  "distro/*.cpp" "groups/*.cpp" "model/*.cpp" "raft/*.cpp" "script/*.cpp"
  "sick/*.cpp")
muster_library(muster_sim SOURCES ${sim_sources} DEPS muster_core_fitness PCH model)
add_executable(raft_sim tool/main.cpp)
target_link_libraries(raft_sim PRIVATE muster_sim muster_options)
muster_use_pch(raft_sim model)
add_executable(scaling_sim tool/scaling.cpp)
target_link_libraries(scaling_sim PRIVATE muster_core muster_options)
muster_use_pch(scaling_sim model)
muster_test(sim_test PCH model DEPS muster_sim LABELS fast)
