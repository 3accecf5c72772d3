muster_test(nacos_grpc_test PCH node
  DEPS muster_protocols_nacos_grpc muster_runtime muster_storage_memory
    gRPC::grpc++)
