muster_test(grpc_test PCH node DEPS muster_protocols_grpc muster_protocols_pipeline muster_tls
  gRPC::grpc++)
