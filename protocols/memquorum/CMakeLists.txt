muster_library(muster_protocols_memquorum ROOMS PCH net
  DEPS muster_protocols_http muster_protocols_grpc muster_door_proto
    muster_frontend_watch ${MUSTER_KAFKA})
