#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/naming/service_core.hpp"

namespace muster::runtime {

/// Timeouts and limits of service discovery and watches. Fixed after startup.
struct naming_settings {
  /// The delay from a service's first change to the push. Changes are merged.
  milliseconds push_merge{50};
  /// The limit on what one service pushes to this node's subscribers.
  std::uint64_t push_bytes_per_second = std::uint64_t{300} << 20U;
  /// Heartbeats, expiry and batch size.
  naming::service_rules service{};
  /// How long a config group without watchers is kept.
  milliseconds idle_group_kept{60'000};
  /// The timeout for requests to other actors of this node.
  milliseconds request_timeout{5'000};
  /// The timeout at startup for a namespace to load its stored data.
  milliseconds open_timeout{60'000};
  /// The limit for one connection's publications, and for its subscriptions.
  std::size_t per_connection_max = 10'000;
  /// A connection with more unacknowledged pushes than this is closed.
  std::size_t pushes_per_connection_max = 100'000;
  /// How many configs one connection can listen to.
  std::size_t listens_per_connection_max = 100'000;
  /// The limits on namespaces in use, and on services and groups in each.
  std::size_t spaces_max = 10'000;
  std::size_t services_per_space_max = 1'000'000;
  std::size_t groups_per_space_max = 100'000;
  /// The limit on the watches of one service, config group or namespace.
  std::size_t watches_max = 1'000'000;
  /// Notifications sent by one message handler before it yields.
  std::size_t fan_out_chunk = 1'000;

  /// A stream that is silent for this long is probed. It is closed unless it
  /// responds within `probe_timeout`.
  milliseconds idle_before_probe{20'000};
  /// The same for a client without publications, watches or listeners.
  /// Detecting its death later only costs some memory.
  milliseconds unused_before_probe{60'000};
  milliseconds probe_timeout{5'000};
  /// Attempts at a config push before the connection is closed. 0: no limit.
  std::uint32_t config_push_tries_max = 50;

  /// Whether Nacos services include the Consul catalog's instances, and vice
  /// versa. The catalog adds the comma-separated `catalog_tags` to Nacos ones.
  bool services_show_catalog = true;
  bool catalog_shows_services = false;
  std::string catalog_tags{};
  /// The namespaces that have their own catalog. `*` means all.
  std::vector<std::string> catalog_spaces{};
};

} // namespace muster::runtime
