add_subdirectory(otlp)
add_subdirectory(probing)

# Used by the server and by musterctl, so it has no actors.
muster_optimize_less()
muster_library(muster_outbound DEPS muster_breakers muster_external muster_resolver Boost::headers
  OpenSSL::SSL OpenSSL::Crypto Threads::Threads ZLIB::ZLIB)
add_subdirectory(aws)
add_subdirectory(http2)
add_subdirectory(probes)
add_subdirectory(remote)
