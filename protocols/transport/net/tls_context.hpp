#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include <openssl/types.h>

#include "actors/core/base/atomic_ptr.hpp"
#include "actors/core/base/result.hpp"
#include "actors/support/tls/pem.hpp"

namespace muster::net {

/// Whether clients present a certificate, which the CA must have signed.
enum class client_certificates : std::uint8_t { unasked, optional, required };

/// The settings' names for error messages.
struct tls_names : tls::pem_names {
  std::string_view versions, ciphers;
};

struct tls_settings {
  tls::pem_files files;
  tls_names names;
  client_certificates clients = client_certificates::unasked;
  /// A list such as "TLSv1.2,TLSv1.3". Empty means both.
  std::string versions;
  /// OpenSSL or IANA (Java) cipher names, separated by commas or colons. Empty
  /// means OpenSSL's defaults.
  std::string ciphers;
};

/// A listener's TLS certificate and client certificate policy. Thread-safe;
/// connections keep their own reference to the OpenSSL context.
class tls_context {
public:
  /// Reads the files once. An unusable file fails with `failed_precondition`
  /// and the name of its setting.
  static result<std::shared_ptr<tls_context>>
  load(const tls_settings& settings);

  /// New connections use the context of `fresh`. Existing ones are unaffected.
  void renew(const tls_context& fresh) { context_ = fresh.current(); }

  std::shared_ptr<SSL_CTX> current() const { return context_.load(); }

private:
  using context_ptr = std::shared_ptr<SSL_CTX>;

  explicit tls_context(context_ptr context) : context_(std::move(context)) {}

  atomic_ptr<context_ptr> context_;
};

} // namespace muster::net
