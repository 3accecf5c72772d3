# Pure: std and protobuf messages only. No CAF, no I/O, no clock.
muster_check_closely()
file(GLOB_RECURSE sources CONFIGURE_DEPENDS "*.cpp")
list(FILTER sources EXCLUDE REGEX "/core/(consul_acl|model/ai|permissions)/")
muster_library(muster_core SOURCES ${sources} DEPS muster_proto PCH model BATCH 26)
add_subdirectory(consul_acl)
add_subdirectory(model/ai)
add_subdirectory(permissions)
