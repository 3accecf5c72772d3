#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>

#include "protocols/common/access/authenticator.hpp"
#include "protocols/common/access/oidc_log_in.hpp"
#include "protocols/common/requests/route.hpp"

/// Log-in by an OpenID Connect provider, with the paths and answers of Batata:
/// a product of its own on the listener, since it works with other parts.
namespace muster::nacos {

/// What its handlers use beside the node. Made by the wiring, immutable then.
struct oauth_parts final : common::product_parts {
  /// Null: there is no provider, and nobody logs in like that.
  std::shared_ptr<common::oidc_log_in> oidc;
  std::shared_ptr<common::authenticator> who_is;
  /// Ends a log-in that the console has begun, instead of showing the token.
  std::function<http::response(const http::request&, std::string_view token,
                               std::chrono::seconds lasts)>
      enter_console;
};

/// Where such a log-in begins.
std::string console_login_url(const common::oidc_log_in& by);

/// Refusals as of `http_product`, which has the same context path, comes first
/// and takes what has no row here either.
common::product oauth_product(std::shared_ptr<const oauth_parts> parts,
                              std::string context_path = "/nacos");

} // namespace muster::nacos
