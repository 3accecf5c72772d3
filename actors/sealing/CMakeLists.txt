muster_library(muster_sealing DEPS muster_core OpenSSL::Crypto)
muster_without_pch(keys.cpp)
