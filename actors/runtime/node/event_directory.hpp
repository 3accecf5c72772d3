#pragma once

#include <functional>
#include <shared_mutex>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include <caf/actor.hpp>

#include "actors/api/actors.hpp"
#include "actors/api/message_code.hpp"

namespace muster::runtime {

/// Routes events to actors: config groups by (namespace, group), namespaces by
/// id, and row subscribers by table. The actors or their parents write it, and
/// the state workers' threads read it. A group is registered before a watch on
/// it is acknowledged, so that it misses no event. Likewise, a row subscriber
/// registers first and then reads the table.
class event_directory {
public:
  /// These return a null handle if no actor is registered.
  api::config_group_actor group(std::string_view space,
                                std::string_view group) const;
  caf::actor space(std::string_view space) const;

  /// Returns the groups whose namespace and group name satisfy `is_so`.
  std::vector<caf::actor>
  groups_where(const std::function<bool(const key_view&)>& is_so) const;

  /// These return all actors, for tests that kill them.
  std::vector<caf::actor> groups() const;
  std::vector<caf::actor> spaces() const;

  void put_group(const std::string& space, const std::string& group,
                 api::config_group_actor actor);
  /// Removes the entry if it still is `actor`.
  void drop_group(std::string_view space, std::string_view group,
                  const api::config_group_actor& actor);
  void put_space(const std::string& space, caf::actor actor);
  void drop_space(std::string_view space, const caf::actor& actor);

  std::vector<caf::actor> row_subscribers(table_id table) const;
  /// Returns all row subscribers with their tables.
  std::vector<std::pair<table_id, caf::actor>> row_subscribers() const;
  void add_row_subscriber(table_id table, caf::actor actor);
  void drop_row_subscriber(table_id table, const caf::actor& actor);

private:
  template <class Handle>
  using map_of = std::unordered_map<config_key, Handle, key_hash, key_equal>;
  mutable std::shared_mutex mutex_;
  map_of<api::config_group_actor> groups_;
  map_of<caf::actor> spaces_;
  std::unordered_multimap<table_id, caf::actor> row_subscribers_;
};

} // namespace muster::runtime
