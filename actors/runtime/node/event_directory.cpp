#include "actors/runtime/node/event_directory.hpp"

#include <utility>

namespace muster::runtime {

namespace {

key_view view_of(std::string_view space, std::string_view group) {
  return {space, group, {}};
}

template <class Map, class Handle>
void drop(std::shared_mutex& mutex, Map& map, const key_view& key,
          const Handle& actor) {
  const std::unique_lock lock(mutex);
  const auto found = map.find(key);
  if (found != map.end() && found->second == actor)
    map.erase(found);
}

template <class Map>
auto find(std::shared_mutex& mutex, const Map& map, const key_view& key) {
  const std::shared_lock lock(mutex);
  const auto found = map.find(key);
  return found == map.end() ? typename Map::mapped_type{} : found->second;
}

template <class Map>
std::vector<caf::actor> all(std::shared_mutex& mutex, const Map& map) {
  const std::shared_lock lock(mutex);
  std::vector<caf::actor> found;
  for (const auto& [key, actor] : map)
    found.push_back(caf::actor_cast<caf::actor>(actor));
  return found;
}

} // namespace

api::config_group_actor event_directory::group(std::string_view space,
                                               std::string_view group) const {
  return find(mutex_, groups_, view_of(space, group));
}

caf::actor event_directory::space(std::string_view space) const {
  return find(mutex_, spaces_, view_of(space, {}));
}

std::vector<caf::actor> event_directory::groups_where(
    const std::function<bool(const key_view&)>& is_so) const {
  const std::shared_lock lock(mutex_);
  std::vector<caf::actor> found;
  for (const auto& [key, actor] : groups_)
    if (is_so(key.view()))
      found.push_back(caf::actor_cast<caf::actor>(actor));
  return found;
}

std::vector<caf::actor> event_directory::groups() const {
  return all(mutex_, groups_);
}

std::vector<caf::actor> event_directory::spaces() const {
  return all(mutex_, spaces_);
}

void event_directory::put_group(const std::string& space,
                                const std::string& group,
                                api::config_group_actor actor) {
  const std::unique_lock lock(mutex_);
  groups_.insert_or_assign(config_key{space, group, {}}, std::move(actor));
}

void event_directory::drop_group(std::string_view space,
                                 std::string_view group,
                                 const api::config_group_actor& actor) {
  drop(mutex_, groups_, view_of(space, group), actor);
}

void event_directory::put_space(const std::string& space, caf::actor actor) {
  const std::unique_lock lock(mutex_);
  spaces_.insert_or_assign(config_key{space, {}, {}}, std::move(actor));
}

void event_directory::drop_space(std::string_view space,
                                 const caf::actor& actor) {
  drop(mutex_, spaces_, view_of(space, {}), actor);
}

std::vector<caf::actor> event_directory::row_subscribers(table_id table) const {
  std::vector<caf::actor> found;
  const std::shared_lock lock(mutex_);
  const auto [first, last] = row_subscribers_.equal_range(table);
  for (auto it = first; it != last; ++it)
    found.push_back(it->second);
  return found;
}

std::vector<std::pair<table_id, caf::actor>>
event_directory::row_subscribers() const {
  const std::shared_lock lock(mutex_);
  return {row_subscribers_.begin(), row_subscribers_.end()};
}

void event_directory::add_row_subscriber(table_id table, caf::actor actor) {
  const std::unique_lock lock(mutex_);
  row_subscribers_.emplace(table, std::move(actor));
}

void event_directory::drop_row_subscriber(table_id table,
                                          const caf::actor& actor) {
  const std::unique_lock lock(mutex_);
  std::erase_if(row_subscribers_, [&](const auto& each) {
    return each.first == table && each.second == actor;
  });
}

} // namespace muster::runtime
