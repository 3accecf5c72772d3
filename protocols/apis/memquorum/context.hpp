#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "actors/api/node.hpp"
#include "actors/core/raft/quick_reader.hpp"
#include "protocols/base/limits/limits.hpp"
#include "protocols/frontend/routing/route.hpp"

namespace muster::frontend {
class watch_group;
} // namespace muster::frontend

/// The dependencies of all handlers of MemQuorum, a key-value and stream API.
namespace muster::memquorum {

/// Process-level operations. They are thread-safe and do not block.
struct process_calls {
  /// Starts a graceful shutdown.
  std::function<void()> end;
  std::function<std::string_view()> log_level;
  /// Returns all metrics in the Prometheus text format.
  std::function<std::string()> scrape;
};

/// Shared by all threads.
struct api_context : common::product_dependencies {
  std::shared_ptr<frontend::watch_group> watchers;
  mutable common::permits subscriptions{10'000};
  const raft::quick_reader* tables = nullptr;
  std::string first_log_level;
  std::string kafka_topic; ///< empty if the Kafka input is disabled
  process_calls process;
};

/// The permissions of the HTTP routes and gRPC methods.
namespace permissions {

using common::action;
using common::permission;
using common::resource;
using common::scope;

constexpr permission on(action action, resource of, std::string_view name) {
  return {.where = scope::accounts,
          .what = action,
          .of = of,
          .fixed_name = name,
          .subject = common::audit_subject::other};
}

inline constexpr permission anybody = common::always_public;
/// These apply to the user or topic that the request names.
inline constexpr auto read = on(action::read, resource::config, "memquorum");
inline constexpr auto write = on(action::write, resource::config, "memquorum");
inline constexpr auto see_cluster =
    on(action::read, resource::identity, "memquorum");
/// Nothing below `console/` can be granted.
inline constexpr auto inspect =
    on(action::read, resource::fixed, "console/memquorum");
inline constexpr auto administer =
    on(action::write, resource::fixed, "console/memquorum");
inline constexpr permission scrape{scope::metrics, action::read,
                                   resource::fixed, "nacos/metrics"};

} // namespace permissions

inline std::string user_resource(std::string_view user) {
  return std::string("memquorum:users:").append(user);
}

inline std::string topic_resource(std::string_view topic) {
  return std::string("memquorum:topics:").append(topic);
}

} // namespace muster::memquorum
