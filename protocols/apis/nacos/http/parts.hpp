#pragma once

#include <memory>
#include <string>

#include "protocols/frontend/routing/route.hpp"
#include "protocols/apis/nacos/codec/request_rules.hpp"

namespace muster::common {
class authenticator;
}

namespace muster::nacos {

namespace udp {
class pusher;
}
class naming_switches;
class watchers;

/// What the handlers of Nacos' HTTP APIs use beside the node. Made by the
/// wiring, immutable then; what it points to outlives the listener.
struct http_parts final : common::product_parts {
  /// Null: clients of 1.x hear of changes by their polls only.
  udp::pusher* pushes = nullptr;
  request_rules rules;
  /// Days that the history is kept; only told.
  std::uint32_t retention_days = 30;
  /// How long an override outlives its instance by default.
  std::chrono::milliseconds override_kept{60'000};
  /// `console.ui.enabled`. Nacos' own pages show no login form if it is false.
  bool console_ui_enabled = true;
  /// The product of the SQL mirror; empty if there is none.
  std::string datasource_platform;
  /// Null: there are no accounts, and everybody may log in.
  std::shared_ptr<common::authenticator> authn;
  /// Whether anybody is asked who they are; if not, everybody may log in.
  bool asks_who = false;
  /// By what users log in: `nacos`, `ldap` or `oidc`; only told.
  std::string log_in_by = "nacos";
  /// Who listens and subscribes; null: that is not kept.
  std::shared_ptr<watchers> watching;
  /// Null: they are as by default, and cannot be changed.
  std::shared_ptr<naming_switches> switches;
};

/// Those of the request's product.
const http_parts& parts_of(const common::context& c) noexcept;

} // namespace muster::nacos
