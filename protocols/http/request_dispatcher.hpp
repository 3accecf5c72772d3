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

#include "protocols/common/access/authorizer.hpp"
#include "protocols/common/limits/traffic_control.hpp"
#include "protocols/common/metrics.hpp"
#include "protocols/common/requests/route.hpp"
#include "protocols/common/requests/router.hpp"
#include "protocols/frontend/pipeline/request_access.hpp"

/// From a request's head to the row that answers it, or to a refusal.
namespace muster::http {

/// Whether a request may go on to its handler.
struct admission {
  std::optional<common::refusal> refused = {};
  /// That is not known before `log_in` has looked at a password.
  bool needs_log_in = false;
  /// Who was let in, to look again at a request that lasts.
  common::admitted who = {};
};

/// The products of one listener. Immutable, any thread.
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

  /// What stands against calling the row: a node that is still starting, a
  /// compatibility switch, the limit of the caller's address, the permission,
  /// then the other limits. Fills `request.caller`.
  admission check(const common::bound_route& to, http::request& request) const;
  /// The rest of it, where a password has to be looked at.
  boost::asio::awaitable<admission> log_in(const common::bound_route& to,
                                           http::request& request) const;

  /// Whether the headers or the query authenticate the caller without a login.
  /// For a request whose body has not arrived yet.
  bool has_valid_token(const common::bound_route& to,
                       const http::request& head) const;

  pipeline::chain chain() const noexcept {
    return {node_, auth_, traffic_.get()};
  }
  /// What a request to the row asks for, in the words of permissions.
  static std::vector<std::string> name_resources(const common::bound_route& to,
                                                 const http::request& request) {
    return pipeline::http_view(*to.row, *to.owner, request).resources();
  }

  /// The refusal in the form of `owner` (null: the first product's).
  response refuse(const common::refusal& why, const common::product* owner,
                  const http::request& request) const;

  /// Labels of the rows, in the order of `bound_route::index`.
  std::vector<common::request_metrics::row_labels> labels() const;
  std::size_t rows() const noexcept { return rows_; }

private:
  /// The start of paths, in whole segments, that a mounted API responds to.
  struct mount_point {
    std::string_view prefix;
    const common::router* api = nullptr;
  };

  void mount(std::span<const common::product> products);
  std::optional<common::refusal>
  find_obstacle(const common::route& row, const http::request& request) const;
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
