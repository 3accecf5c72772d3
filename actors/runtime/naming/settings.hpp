#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/naming/service_core.hpp"

namespace muster::runtime {

/// Times and limits of the naming and watch actors. Fixed while the node runs.
struct naming_settings {
  /// From the first change of a service to the push; changes between merge.
  milliseconds push_merge{50};
  /// Heart-beats, expiry, batch size.
  naming::service_rules service{};
  /// How long a config group nobody watches is kept.
  milliseconds idle_group_kept{60'000};
  /// Longest wait for another actor of this node.
  milliseconds request_timeout{5'000};
  /// Longest wait at start for a namespace to bring up what is stored.
  milliseconds open_timeout{60'000};
  /// Publications, and again subscriptions, of one connection.
  std::size_t per_connection_max = 10'000;
  /// Pushes of one connection that wait for an answer; one more ends it.
  std::size_t pushes_per_connection_max = 100'000;
  /// Config names one connection may listen to.
  std::size_t listens_per_connection_max = 100'000;
  /// Namespaces in use, services of one, config groups of one.
  std::size_t spaces_max = 10'000;
  std::size_t services_per_space_max = 1'000'000;
  std::size_t groups_per_space_max = 100'000;
  /// Watches one service, config group or namespace has.
  std::size_t watches_max = 1'000'000;
  /// Notifications sent by one message handler before it yields.
  std::size_t fan_out_chunk = 1'000;

  /// A stream that was silent this long is probed; without an answer in
  /// `probe_timeout` it is closed.
  milliseconds idle_before_probe{20'000};
  /// The same for a client that has published, watches and listens to nothing:
  /// all that is lost by finding it dead later is some memory.
  milliseconds unused_before_probe{60'000};
  milliseconds probe_timeout{5'000};
  /// Tries of one push of a config's change, before the connection is closed; 0
  /// = any number.
  std::uint32_t config_push_tries_max = 50;

  /// Whether services show the instances of the catalog of hosts, and whether
  /// that shows theirs; with these tags, between commas, beside their own.
  bool services_show_catalog = true;
  bool catalog_shows_services = false;
  std::string catalog_tags{};
  /// Namespaces that have a catalog of their own; `*` stands for all.
  std::vector<std::string> catalog_spaces{};
};

} // namespace muster::runtime
