muster_test(agent_config_test PCH json DEPS muster_agent_config Boost::headers Boost::json
  LABELS fast)
