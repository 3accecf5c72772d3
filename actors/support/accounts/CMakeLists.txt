# Has no actors. The front ends and the code that sets passwords use it.
muster_check_closely()
muster_library(muster_accounts DEPS muster_core ${MUSTER_CRYPT} OpenSSL::Crypto
  Boost::json)
