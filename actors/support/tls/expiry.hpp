#pragma once

#include <cstdint>
#include <vector>

#include <openssl/types.h>

#include "actors/support/tls/certificates.hpp"

/// Finds out when loaded certificates expire, and when to warn of that.
namespace muster::tls {

/// Of the context's own certificate and the chain that is sent with it.
std::vector<validity> own_validities(SSL_CTX& context);
/// Of the CA certificates that the context trusts.
std::vector<validity> trusted_validities(SSL_CTX& context);

enum class expiry_state : std::uint8_t { valid, expiring, expired };

/// A certificate is expiring in the last quarter of its lifetime, but for at
/// least one day and at most 30. Automatic renewal usually starts at the last
/// third, so it causes no warning.
expiry_state expiry_state_of(const validity& period, wall_time now);

} // namespace muster::tls
