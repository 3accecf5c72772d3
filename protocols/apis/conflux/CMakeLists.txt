muster_library(muster_protocols_conflux SUBFOLDERS PCH net BATCH 24
  COLD cluster/ graphql/ guards/ maintenance/ webhooks/ operations/change_requests
  "access/(login|routes|tenants)"
  DEPS muster_frontend_http muster_protocols_grpc muster_outbound muster_door_proto)
target_link_libraries(muster_protocols_conflux PRIVATE muster_protocols_probing
  muster_aws muster_fields muster_frontend muster_frontend_webhooks muster_sealing muster_validation)
target_link_libraries(muster_protocols_conflux PUBLIC muster_frontend muster_core_permissions)
