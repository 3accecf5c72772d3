#pragma once

#include <string>
#include <string_view>

#include <openssl/types.h>

#include "actors/core/base/result.hpp"

/// Loads PEM certificates and keys for client and peer connections. Error
/// messages name the invalid setting.
namespace muster::tls {

struct pem_files {
  std::string ca;          ///< one or more trusted CA certificates
  std::string certificate; ///< our certificate and its chain
  std::string key;         ///< that certificate's key
  std::string password;    ///< the key's password, if it has one
  /// Whether `certificate` may be a PKCS #12 store that also holds the key.
  bool may_be_store = false;
};

/// The settings that name those files.
struct pem_names {
  std::string_view ca, certificate, key;
};

/// Returns `failed_precondition` with "setting: subject", and clears OpenSSL's
/// error queue.
std::unexpected<error> wrong(std::string_view setting,
                             const std::string& subject);

/// Loads the files into a context. An empty `ca` is skipped.
result<void> read_files(SSL_CTX* into, const pem_files& files,
                        const pem_names& names);

} // namespace muster::tls
