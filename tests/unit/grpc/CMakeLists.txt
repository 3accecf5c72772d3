muster_test(grpc_test PCH net DEPS muster_protocols_grpc muster_tls gRPC::grpc++)
