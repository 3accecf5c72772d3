#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "tests/unit/actors/runtime/partition/world.hpp"

/// A simulated node, for the files that implement `view_world`.
namespace muster::test {

inline constexpr milliseconds local_wait{5'000};

inline const std::vector<std::string> names{"a", "b", "c", "d"};

inline config_key key_of(const std::string& name) {
  return {"public", "g", name};
}

struct view_world::node {
  node(node_id who, const clock& time)
      : id(who),
        context{time,
                {},
                configs,
                services,
                [this](partition_id p) { return handles.writer_to(p); },
                [this](partition_id p) { return handles.tables_of(p); },
                [] { return api::namespaces_actor{}; }} {}

  node_id id;
  api::config_index configs{1U << 20};
  api::service_directory services;
  storage::memory_log_store logs;
  storage::memory_state_store tables;
  runtime::node_handles handles{1, 1};
  runtime::node_context context;

  /// The replica, and who starts and ends it.
  caf::actor host;
  caf::actor peer_sender;
  caf::actor watchers; ///< the config group
  stage now = stage::none;
  log_index sent; ///< to the worker, to be applied
  log_index applied;
  bool answers_at_once = false;
  struct owed {
    log_index index;
    action tell;
  };
  std::vector<owed> late;
  bool cut_off = false;
  bool shown = false; ///< when last looked
  std::map<name, std::uint64_t> promised;
  std::map<name, std::uint64_t> known; ///< to watchers
};

} // namespace muster::test
