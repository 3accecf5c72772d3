# muster_filter and RE2 read Go's durations and patterns. The agent's API links both anyway.
muster_library(muster_agent_config PCH json DEPS muster_core)
target_link_libraries(muster_agent_config PRIVATE muster_core_consul_acl muster_filter muster_resolver
  re2::re2 Boost::headers Boost::json)
