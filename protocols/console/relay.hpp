#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "protocols/console/call.hpp"
#include "protocols/http/request_dispatcher.hpp"
#include "protocols/http/server.hpp"

namespace muster::console {

/// The cookies: a token of the accounts, and one of Consul's ACLs.
inline constexpr std::string_view session_cookie = "muster_session",
                                  consul_cookie = "muster_consul";

/// What the page needs for a row of another product; none: it has no way there.
using reach = std::function<std::optional<common::permission>(
    const common::product&, const common::route&)>;

/// What the page is told of an answer.
struct answer {
  unsigned status = 200;
  std::string body;
};

/// Makes requests of other products for the page, through the same checks as a
/// listener does. If any of the APIs asks who somebody is, all do here: the
/// console's port is often open to more people than the others.
///
/// Immutable, any thread with an actor bridge. The node and the products' rows
/// outlive it.
class relay {
public:
  /// `like` gives the switches, the limits and the audit log.
  relay(std::span<const common::product> products, const reach& reach_of,
        const http::server_settings& like, const api::node& node);
  relay(const relay&) = delete;

  enum class purpose : std::uint8_t {
    first,
    /// What was asked before, to see whether it has changed: neither counted
    /// against limits nor recorded.
    again,
  };
  /// `page` is the request that brought the call.
  boost::asio::awaitable<answer> make(common::context& page, const call& wanted,
                                      purpose why = purpose::first) const;
  /// Whether its permission would be granted. Nothing is done or recorded.
  bool would_admit(const http::request& page, const call& wanted) const;

  bool asks_who() const noexcept { return asks_who_; }
  /// Who is logged in; null: nobody.
  access::principal_ptr user_of(const http::request& page) const;

private:
  struct tables {
    std::vector<std::vector<common::route>> rows;
    std::vector<common::product> products;
    /// By `bound_route::index`: the row as its own product has it.
    std::vector<common::bound_route> originals;
    std::vector<common::product> owners;
  };
  class attempt;
  static tables reachable(std::span<const common::product> products,
                          const reach& reach_of);

  const bool asks_who_;
  const http::limits limits_;
  const std::shared_ptr<audit::recorder> audit_;
  const tables tables_;
  const common::authorizer auth_;
  const http::request_dispatcher limited_, unlimited_;
};

} // namespace muster::console
