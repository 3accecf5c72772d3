muster_library(muster_protocols_net
  DEPS muster_protocols_base muster_tls OpenSSL::SSL OpenSSL::Crypto PCH net)
