muster_check_closely()
muster_test(ai_registry_test PCH json DEPS muster_core_ai Boost::headers Boost::json)
