#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "protocols/frontend/auth/authenticator.hpp"
#include "protocols/frontend/auth/oidc_log_in.hpp"
#include "protocols/frontend/routing/route.hpp"

/// Login through providers with the API of Batata, a Nacos-compatible server.
/// It is a separate route set (`product`), because it has other dependencies.
namespace muster::nacos {

/// The handlers' dependencies. They are set up at startup and immutable after.
struct oauth_dependencies final : common::product_dependencies {
  /// One for each provider. Without any, this kind of login is disabled.
  std::vector<std::shared_ptr<common::oidc_log_in>> oidc;
  std::shared_ptr<common::authenticator> authn;
  /// Completes a login that the console started, in place of a token response.
  std::function<http::response(const http::request&, std::string_view token,
                               std::chrono::seconds lasts)>
      enter_console;
};

/// Errors are formatted as in `http_product`, which has the same context path,
/// comes first and handles the requests that match no route here either.
common::product oauth_product(std::shared_ptr<const oauth_dependencies> deps,
                              std::string context_path = "/nacos");

} // namespace muster::nacos
