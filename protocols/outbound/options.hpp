#pragma once

#include <functional>
#include <optional>
#include <string>

#include "actors/core/base/result.hpp"
#include "actors/support/resolver/look_up.hpp"
#include "protocols/outbound/trust_store.hpp"

namespace muster::outbound {

/// How an outgoing connection resolves and filters a host's addresses. Both
/// functions run on the caller's thread and must not block.
struct address_options {
  /// Only addresses that it accepts are used. Null: all.
  std::function<bool(const std::string& ip)> allows = {};
  /// Replaces the system's resolver, also for IP literals. It returns nothing
  /// while the answer is pending, and is then called again shortly.
  std::function<std::optional<result<ip_addresses>>(const std::string& host)>
      lookup = {};
};

struct tls_options {
  trust_store_ptr trusted = {}; ///< null: the system's CAs
  std::string server_name = {}; ///< for SNI and verification; empty: the host
  bool skip_verify = false;
  std::string alpn = {}; ///< one protocol, such as "h2"
};

} // namespace muster::outbound
