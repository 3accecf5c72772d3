# Has no actors. The front ends and the peer connections use it.
muster_optimize_less()
muster_library(muster_tls DEPS muster_core OpenSSL::SSL OpenSSL::Crypto)
