muster_library(muster_protocols_apollo SUBFOLDERS PCH net BATCH 18 DEPS muster_frontend_http
  COLD access/ items/ nacos/ open_api/ releasing/ structure/)
target_link_libraries(muster_protocols_apollo PRIVATE muster_frontend muster_protocols_probing
  ${MUSTER_YAML})
target_link_libraries(muster_protocols_apollo PUBLIC muster_frontend muster_core_permissions)
