muster_check_closely()
muster_library(muster_protocols_common
  DEPS muster_accounts muster_oidc muster_api Boost::headers Boost::json OpenSSL::SSL OpenSSL::Crypto
    Threads::Threads prometheus-cpp::core spdlog::spdlog ZLIB::ZLIB
  PCH net SUBFOLDERS)
target_link_libraries(muster_protocols_common PRIVATE muster_ldap ${MUSTER_ZIP}
  ${MUSTER_YAML} ${MUSTER_EXPAT} ${MUSTER_TOML})
