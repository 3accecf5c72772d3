#pragma once

#include <memory>
#include <optional>
#include <string>

#include <openssl/types.h>

#include "actors/core/base/atomic_ptr.hpp"
#include "actors/core/base/result.hpp"
#include "actors/support/tls/join_token.hpp"

namespace muster::runtime {

/// The paths of a node's PEM files.
struct tls_files {
  std::string ca;          ///< one or more CA certificates for all nodes
  std::string certificate; ///< this node's certificate and its chain
  std::string key;         ///< that certificate's key, without a passphrase
};

/// A node's identity and trust for peer connections: TLS 1.3, in which both
/// sides present a certificate from the CA that has cluster::node_role. It can
/// be used on any thread, and connections keep the parts that they need alive.
class tls_credentials {
public:
  /// Reads the files once. Fails with `failed_precondition`, naming the
  /// setting, if a file is unusable or other nodes would reject the
  /// certificate: it does not match `host` (the name by which they know this
  /// node), is not from the CA, is not valid now, or is not a node certificate.
  /// An empty `host` accepts any name. Accepted credentials have passed a test
  /// handshake with themselves.
  static result<std::shared_ptr<tls_credentials>> load(const tls_files& files,
                                                       const std::string& host);

  /// For a cluster with its own CA, given as PEM. The node issues its own
  /// certificate, and also accepts connections from nodes with a join token. If
  /// `authority` is empty, it accepts only those.
  static result<std::shared_ptr<tls_credentials>>
  from_authority(const std::string& authority, const std::string& host,
                 const std::optional<tls::join_key>& token);

  /// For outgoing connections of a node that has only a join token.
  static result<std::shared_ptr<tls_credentials>>
  from_token(const tls::join_key& token);

  /// The current credentials, for connections that any node may answer.
  std::shared_ptr<const tls_credentials> for_any_host() const;
  bool verifies_host() const { return verifies_host_; }

  /// New connections use the context of `fresh`. Existing ones are unaffected.
  void renew(const tls_credentials& fresh) { context_ = fresh.context(); }

  std::shared_ptr<SSL_CTX> context() const { return context_.load(); }

private:
  using context_ptr = std::shared_ptr<SSL_CTX>;

  explicit tls_credentials(context_ptr context);
  static context_ptr make_context();

  atomic_ptr<context_ptr> context_;
  bool verifies_host_ = true;
};

using tls_credentials_ptr = std::shared_ptr<const tls_credentials>;

/// A new CA for `from_authority`.
result<std::string> create_cluster_authority();

} // namespace muster::runtime
