# For the server and for musterctl; free of actors.
muster_library(muster_http_client DEPS muster_resolver Boost::headers
  OpenSSL::SSL OpenSSL::Crypto Threads::Threads)
