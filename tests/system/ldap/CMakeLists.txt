muster_optimize_less()
add_executable(ldap-log-in log_in.cpp)
target_link_libraries(ldap-log-in PRIVATE muster_ldap muster_settings
  muster_options)
set_target_properties(ldap-log-in PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
muster_use_pch(ldap-log-in plain)
