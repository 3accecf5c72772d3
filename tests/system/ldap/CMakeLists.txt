muster_optimize_less()
add_executable(ldap-login log_in.cpp)
target_link_libraries(ldap-login PRIVATE muster_ldap muster_settings
  muster_options)
set_target_properties(ldap-login PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
muster_use_pch(ldap-login plain)
