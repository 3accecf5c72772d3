#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "protocols/apis/console/call.hpp"
#include "protocols/frontend/http/request_dispatcher.hpp"
#include "protocols/frontend/http/server.hpp"
#include "protocols/frontend/pipeline/chain.hpp"

namespace muster::console {

/// The cookies for the login token and for a Consul ACL token.
inline constexpr std::string_view session_cookie = "muster_session",
                                  consul_cookie = "muster_consul";

/// Returns the permission that the page needs for another product's route, or
/// nullopt if the page cannot use the route.
using reach = std::function<std::optional<common::permission>(
    const common::product&, const common::route&)>;

/// The part of a response that the page receives.
struct answer {
  unsigned status = 200;
  std::string body;
};

/// A page's request for `relay::chain`, which admits it if a user is logged in
/// or none has to be. The request outlives it.
class login_view final : public pipeline::request_view {
public:
  explicit login_view(const http::request& page) noexcept;

  common::shown_credentials credentials() const override;
  std::vector<std::string> resources() const override { return {}; }

private:
  const http::request& page_;
};

/// Sends the web console's requests to Muster's APIs, with the same checks as a
/// listener. If any API requires authentication, all do here, because the
/// console's port is often reachable by more people than the others.
///
/// It is immutable and can be used on any thread with an actor bridge. The node
/// and the products' routes must outlive it.
class relay {
public:
  /// `like` supplies the switches, the limits and the audit log.
  relay(std::span<const common::product> products, const reach& reach_of,
        const http::server_settings& like, const api::node& node);
  relay(const relay&) = delete;

  enum class purpose : std::uint8_t {
    first,
    /// A repeated request that checks for changes. It does not count against
    /// limits and is not recorded.
    again,
  };
  /// `page` is the request that carried the call.
  boost::asio::awaitable<answer> make(common::context& page,
                                      const call& requested,
                                      purpose why = purpose::first) const;
  /// Whether the call would be authorized. Nothing is executed or recorded.
  bool would_admit(const http::request& page, const call& requested) const;

  /// Applies no rate limits.
  pipeline::chain chain() const { return unlimited_.chain(); }
  bool asks_who() const noexcept { return needs_identity_; }
  /// Returns the logged-in user, or null.
  access::principal_ptr user_of(const http::request& page) const;

private:
  struct tables {
    std::vector<std::vector<common::route>> rows;
    std::vector<common::product> products;
    /// The routes as their own products define them, by `bound_route::index`.
    std::vector<common::bound_route> originals;
    std::vector<common::product> owners;
  };
  class attempt;
  static tables reachable(std::span<const common::product> products,
                          const reach& reach_of);

  const bool needs_identity_;
  const http::limits limits_;
  const std::shared_ptr<audit::recorder> audit_;
  const tables tables_;
  const common::authorizer auth_;
  const http::request_dispatcher limited_, unlimited_;
};

} // namespace muster::console
