muster_optimize_less()
muster_library(muster_protocols_sample_login PCH net
  DEPS muster_frontend_module OpenSSL::Crypto ${MUSTER_CRYPT})
