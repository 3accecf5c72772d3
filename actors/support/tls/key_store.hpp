#pragma once

#include <string>

#include <openssl/types.h>

#include "actors/core/base/result.hpp"
#include "actors/support/tls/pem.hpp"

namespace muster::tls {

/// Whether the file is binary, and so may be a Java key store.
bool is_binary(const std::string& path);

/// Loads the certificate, key and chain from one PKCS #12 file (`.p12`, `.pfx`)
/// that is protected by `password`. Fails with `failed_precondition`, naming
/// the certificate's setting.
result<void> read_key_store(SSL_CTX* into, const std::string& path,
                            const std::string& password,
                            const pem_names& names);

} // namespace muster::tls
