muster_optimize_less()
muster_library(muster_protocols_sample_keys PCH net DEPS muster_frontend_module OpenSSL::Crypto)
