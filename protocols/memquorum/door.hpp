#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "actors/core/audit/ports.hpp"
#include "actors/core/raft/quick_reader.hpp"
#include "protocols/common/access/authorizer.hpp"
#include "protocols/common/limits/limits.hpp"
#include "protocols/common/limits/traffic_control.hpp"
#include "protocols/common/requests/route.hpp"

namespace muster::frontend {
class watch_group;
} // namespace muster::frontend

/// What all of MemQuorum's requests work with, whichever way they come.
namespace muster::memquorum {

/// What only the process can do. Any thread; none blocks.
struct process_calls {
  /// Begins the ordered stop.
  std::function<void()> end;
  std::function<std::string_view()> log_level;
  /// All metrics, in Prometheus' text format.
  std::function<std::string()> scrape;
};

/// Shared by all threads.
struct door : common::product_parts {
  common::auth_switches auth;
  std::shared_ptr<common::authenticator> who_is;
  std::shared_ptr<common::traffic_control> traffic; ///< null: no limits
  std::shared_ptr<audit::recorder> audit; ///< null: nothing is recorded
  std::shared_ptr<frontend::watch_group> watchers;
  mutable common::permits subscriptions{10'000};
  const raft::quick_reader* tables = nullptr;
  std::string first_log_level;
  process_calls process;
};

/// What the rows of HTTP and of gRPC need.
namespace may {

using common::action;
using common::permission;
using common::resource;
using common::scope;

inline constexpr permission anybody{};
/// Of the user or the topic that the request names.
inline constexpr permission read{scope::accounts, action::read,
                                 resource::config, "memquorum"};
inline constexpr permission write{scope::accounts, action::write,
                                  resource::config, "memquorum"};
inline constexpr permission see_cluster{scope::accounts, action::read,
                                        resource::identity, "memquorum"};
/// Nothing below `console/` can be granted.
inline constexpr permission inspect{scope::accounts, action::read,
                                    resource::fixed, "console/memquorum"};
inline constexpr permission administer{scope::accounts, action::write,
                                       resource::fixed, "console/memquorum"};
inline constexpr permission scrape{scope::metrics, action::read,
                                   resource::fixed, "nacos/metrics"};

} // namespace may

inline std::string user_resource(std::string_view user) {
  return std::string("memquorum:users:").append(user);
}

inline std::string topic_resource(std::string_view topic) {
  return std::string("memquorum:topics:").append(topic);
}

} // namespace muster::memquorum
