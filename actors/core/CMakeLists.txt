# Pure: std and protobuf messages only. No CAF, no I/O, no clock.
muster_check_closely()
file(GLOB_RECURSE sources CONFIGURE_DEPENDS "*.cpp")
list(FILTER sources EXCLUDE REGEX "/core/(consul_acl|fitness|model/ai|permissions)/")
muster_library(muster_core SOURCES ${sources} DEPS muster_proto PCH model BATCH 30
  COLD accounts/ cluster/ federation/ kafka/ mirror/ "rollout/(controller|departures|fleet|judgment|plan|progress|roster)"
  "model/apollo/(access|editing|items|migration|nacos|releasing|structure)"
  "model/(accounts|administration|bridge|changes|checks|cluster|federation|import|orphans|suspension|sync)/"
  model/policy/ "model/(apollo|config|conflux)/adapter"
  "model/config/(admin|capacities|differences)" "model/conflux/(mirror|plans|proposals)"
  model/catalog/restore)
add_subdirectory(consul_acl)
add_subdirectory(fitness)
add_subdirectory(model/ai)
add_subdirectory(permissions)
