add_subdirectory(checks)
add_subdirectory(http)
add_subdirectory(module)
add_subdirectory(webhooks)

muster_check_closely()
muster_library(muster_frontend DEPS muster_protocols_base muster_protocols_grpc muster_oidc
  PCH net SUBFOLDERS COLD jobs/ store/synced_entries store/validation)
target_link_libraries(muster_frontend PRIVATE muster_ldap muster_validation)
