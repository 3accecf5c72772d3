muster_library(muster_protocols_common
  DEPS muster_accounts muster_oidc muster_api Boost::headers Boost::json OpenSSL::SSL OpenSSL::Crypto
    Threads::Threads prometheus-cpp::core spdlog::spdlog ZLIB::ZLIB
  PCH net ROOMS)
