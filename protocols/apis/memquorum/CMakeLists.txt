muster_library(muster_protocols_memquorum SUBFOLDERS PCH net
  DEPS muster_frontend_http muster_protocols_grpc muster_door_proto
    muster_external muster_frontend muster_outbound_remote ${MUSTER_KAFKA})
target_link_libraries(muster_protocols_memquorum PUBLIC muster_frontend)
