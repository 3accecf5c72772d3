if(TARGET muster_protocols_consul_checks)
  muster_test(consul_checks_test DEPS muster_protocols_consul_checks muster_ctl)
endif()
