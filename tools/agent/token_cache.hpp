#pragma once

#include <map>
#include <memory>
#include <string>

#include "tools/agent/cluster_link.hpp"
#include "tools/agent/host_state.hpp"

namespace muster::agent {

using token_ptr = std::shared_ptr<const v1::token>;

/// The permissions of ACL tokens, for the routes that the agent serves itself.
/// While the cluster cannot be reached, a known token keeps its permissions, as
/// with Consul's `down_policy = "extend-cache"`.
class token_cache {
public:
  token_cache(const host_state& host, cluster_link& link)
      : host_(host), link_(link) {}

  /// Before the first contact with the cluster, a configured token implies it.
  bool are_acls_enabled() const;
  /// Returns null for a token that does not exist or has expired.
  awaitable<result<token_ptr>> resolve(std::string secret);

private:
  struct entry {
    token_ptr token;
    steady_time checked_at;
  };

  awaitable<result<token_ptr>> ask_cluster(const std::string& secret,
                                           milliseconds timeout);

  const host_state& host_;
  cluster_link& link_;
  std::map<std::string, entry> tokens_; ///< by the digest of the secret
};

} // namespace muster::agent
