muster_library(muster_otlp DEPS muster_trace muster_tls muster_outbound
  muster_protocols_base Boost::url gRPC::grpc++ spdlog::spdlog)
