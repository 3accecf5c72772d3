#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "actors/api/node.hpp"
#include "actors/core/raft/quick_reader.hpp"
#include "protocols/common/limits/limits.hpp"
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

constexpr permission on(action what, resource of, std::string_view name) {
  return {.where = scope::accounts,
          .what = what,
          .of = of,
          .fixed_name = name,
          .subject = common::audit_subject::other};
}

inline constexpr permission anybody = common::always_public;
/// Of the user or the topic that the request names.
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

} // namespace may

inline std::string user_resource(std::string_view user) {
  return std::string("memquorum:users:").append(user);
}

inline std::string topic_resource(std::string_view topic) {
  return std::string("memquorum:topics:").append(topic);
}

} // namespace muster::memquorum
