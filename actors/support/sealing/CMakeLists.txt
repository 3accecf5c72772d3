muster_library(muster_sealing DEPS muster_core muster_external OpenSSL::Crypto
  ALONE archive_parts.cpp key_service.cpp keys.cpp)
