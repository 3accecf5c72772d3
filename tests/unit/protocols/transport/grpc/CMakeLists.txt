muster_test(grpc_test PCH node DEPS muster_protocols_grpc muster_frontend muster_tls
  gRPC::grpc++)
