#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>

#include <openssl/types.h>

#include "actors/core/base/result.hpp"
#include "actors/tls/join_token.hpp"

namespace muster::runtime {

/// Where a node's certificates are; PEM.
struct tls_files {
  std::string ca;          ///< of all nodes; one or more certificates
  std::string certificate; ///< this node's, and what leads from it to the CA
  std::string key;         ///< of that certificate; without a pass phrase
};

/// What a node proves with that it is one, and whom it believes: TLS 1.3, both
/// sides with a certificate of the CA that bears cluster::node_role. Any
/// thread; connections hold what they need of it.
class tls_credentials {
public:
  /// Reads the files once. `failed_precondition`, with the setting at fault, if
  /// a file does not do, or other nodes would not believe this one: its
  /// certificate is not for `host`, by which they know it, not of the CA, not
  /// valid now, or not a node's. Without a `host` any name will do. What is
  /// accepted has shaken hands with itself.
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

  /// Connections begun from now on use what `fresh` has; others go on.
  void renew(const tls_credentials& fresh) { context_ = fresh.context(); }

  std::shared_ptr<SSL_CTX> context() const { return context_.load(); }

private:
  using context_ptr = std::shared_ptr<SSL_CTX>;

  explicit tls_credentials(context_ptr context);
  static context_ptr make_context();

  std::atomic<context_ptr> context_;
  bool verifies_host_ = true;
};

using tls_credentials_ptr = std::shared_ptr<const tls_credentials>;

/// A new CA for `from_authority`.
result<std::string> create_cluster_authority();

} // namespace muster::runtime
