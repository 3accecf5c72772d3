# Pure: std and protobuf messages only. No CAF, no I/O, no clock.
muster_check_closely()
foreach(part base access accounts audit raft model naming catalog config watch cluster distro compare mirror)
  file(GLOB_RECURSE part_sources CONFIGURE_DEPENDS "${part}/*.cpp")
  list(APPEND core_sources ${part_sources})
endforeach()
add_library(muster_core STATIC ${core_sources})
target_link_libraries(muster_core PUBLIC muster_proto PRIVATE muster_options)
# One build does without, and so shows that each file includes what it needs.
if(MUSTER_SANITIZE)
  muster_use_pch(muster_core model)
endif()
