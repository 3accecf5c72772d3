muster_library(muster_sealing DEPS muster_core OpenSSL::Crypto ALONE archive_parts.cpp keys.cpp)
