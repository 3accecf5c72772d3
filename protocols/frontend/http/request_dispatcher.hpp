#pragma once

#include <array>
#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/auth/authorizer.hpp"
#include "protocols/frontend/pipeline/request_access.hpp"
#include "protocols/frontend/pipeline/traffic_control.hpp"
#include "protocols/frontend/routing/route.hpp"
#include "protocols/frontend/routing/router.hpp"

/// Maps a request's headers to the route that handles it, or to a rejection.
namespace muster::http {

/// Whether a request may proceed to its handler.
struct admission {
  std::optional<common::refusal> refused = {};
  /// Set if `log_in` must verify a password before the decision.
  bool needs_log_in = false;
  /// The admitted caller, for rechecking a long-running request.
  common::admitted who = {};
};

/// The products of one listener. The class is immutable and thread-safe.
class request_dispatcher {
public:
  request_dispatcher(
      std::span<const common::product> products, common::authorizer auth,
      std::array<bool, common::compat_switch_count> compat_switches,
      const api::node& node,
      std::shared_ptr<common::traffic_control> traffic = {},
      std::span<const std::span<const common::product>> mounted = {});

  struct match : common::router::found {
    /// The path belongs to one of `server_settings::mounted`.
    bool is_mounted = false;
  };
  /// Fills `request.path_values` and `request.context_path`.
  match find(http::request& request) const;

  /// Checks, in this order, whether the node is still starting, the route's
  /// compatibility switch, the limit for the caller's address, the permission
  /// and the other limits. Fills `request.caller`.
  admission check(const common::bound_route& to, http::request& request) const;
  /// Completes `check` when a password must be verified.
  boost::asio::awaitable<admission> log_in(const common::bound_route& to,
                                           http::request& request) const;

  /// Whether the headers or the query authenticate the caller without a login.
  /// For a request whose body has not arrived yet.
  bool has_valid_token(const common::bound_route& to,
                       const http::request& head) const;

  pipeline::chain chain() const noexcept {
    return {node_, auth_, traffic_.get()};
  }
  /// Returns the names of the requested resources as permissions spell them.
  static std::vector<std::string> name_resources(const common::bound_route& to,
                                                 const http::request& request) {
    return pipeline::http_view(*to.row, *to.owner, request).resources();
  }

  /// Formats a rejection for `owner`, or for the first product if that is null.
  response refuse(const common::refusal& why, const common::product* owner,
                  const http::request& request) const;

  /// Returns the routes' metric labels in the order of `bound_route::index`.
  std::vector<common::request_metrics::row_labels> labels() const;
  std::size_t rows() const noexcept { return rows_; }

private:
  /// A path prefix, in whole segments, that a mounted API serves.
  struct mount_point {
    std::string_view prefix;
    const common::router* api = nullptr;
  };

  void mount(std::span<const common::product> products);
  std::optional<common::refusal>
  check_route_available(const common::route& row,
                        const http::request& request) const;
  admission take(const common::route& row, http::request& request,
                 pipeline::verdict found) const;

  common::router router_;
  std::deque<common::router> mounted_;
  std::vector<mount_point> mount_points_;
  std::size_t rows_ = router_.rows().size();
  common::authorizer auth_;
  std::array<bool, common::compat_switch_count> compat_switches_;
  const api::node& node_;
  const std::shared_ptr<common::traffic_control> traffic_; ///< null: no limits
};

} // namespace muster::http
