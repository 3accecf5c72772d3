#include "protocols/apis/bridge/api/conflicts.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "actors/core/base/utc_text.hpp"
#include "protocols/apis/bridge/sync/entry_sync.hpp"

namespace muster::bridge {

namespace {

using conflict_item = wire::Conflicts::Item;
constexpr int listed_conflicts_max = 1'000;

/// Kept versions must be readable while the remote side is not.
class conflict_set {
public:
  conflict_set(const supervisor& bridges, const wire::Bridge& bridge)
      : bridge_(bridge), stored_(bridges.context().node()),
        local_(stored_.entries(bridge)),
        sides_(inspection::open(bridges, bridge)) {}

  /// Returns them oldest first, followed by the extra entries.
  async<std::vector<conflict_item>> select(const std::string& id);
  /// Why the last selection may lack extra entries.
  const result<void>& completeness() const { return completeness_; }
  async<entry_store::optional_value> value_of(const conflict_item& conflict);
  async<void> apply(const conflict_item& conflict);
  async<void> discard(const conflict_item& conflict);

private:
  async<void> add_extras(std::vector<conflict_item>& items);
  async<entry_store*> side(wire::Side which) {
    if (which == wire::MUSTER)
      co_return local_.get();
    MUSTER_CO_TRY(sides_);
    if (!has_chosen_servers_)
      MUSTER_CO_TRY(co_await sides_->choose_servers());
    has_chosen_servers_ = true;
    co_return sides_->remote.get();
  }

  const wire::Bridge& bridge_;
  const records stored_;
  const std::unique_ptr<entry_store> local_;
  result<inspection> sides_;
  bool has_chosen_servers_ = false;
  result<void> completeness_;
};

async<void> conflict_set::add_extras(std::vector<conflict_item>& items) {
  for (const auto& scope : bridge_.scopes()) {
    if (!is_copied(bridge_, scope))
      continue;
    MUSTER_CO_TRY(co_await side(wire::REMOTE));
    const auto compared = co_await sides_->compare(scope.name());
    MUSTER_CO_TRY(compared);
    for (const auto& step : plan_entries(*compared)) {
      if (step.action != entry_action::extra)
        continue;
      auto& item = items.emplace_back();
      item.set_id(conflict_id(scope.name(), step.key, step.target_digest));
      item.set_scope(scope.name());
      item.set_key(step.key);
      item.set_side(step.target);
      item.set_is_extra(true);
    }
  }
  co_return result<void>();
}

async<std::vector<conflict_item>> conflict_set::select(const std::string& id) {
  const auto kept = co_await stored_.conflicts(bridge_);
  MUSTER_CO_TRY(kept);
  std::vector<conflict_item> items;
  for (const auto& conflict : kept->conflicts()) {
    auto& item = items.emplace_back();
    item.set_id(conflict.id());
    item.set_scope(conflict.scope());
    item.set_key(conflict.key());
    item.set_side(conflict.side());
    item.set_time(rfc3339_millis(conflict.time_ms()));
  }
  std::ranges::sort(items, {}, &conflict_item::time);
  if (std::ranges::count(items, id, &conflict_item::id) == 0)
    completeness_ = co_await add_extras(items);
  if (id.empty())
    co_return items;
  MUSTER_CO_TRY(completeness_);
  std::erase_if(items, [&id](const auto& item) { return item.id() != id; });
  if (items.empty())
    co_return fail(errc::not_found, "there is no conflict \"" + id + '"');
  co_return items;
}

async<entry_store::optional_value>
conflict_set::value_of(const conflict_item& conflict) {
  entry_store::optional_value value;
  if (conflict.is_extra()) {
    const auto source = co_await side(conflict.side());
    MUSTER_CO_TRY(source);
    auto found = co_await (*source)->read(conflict.scope(), conflict.key());
    MUSTER_CO_TRY(found);
    value = std::move(*found);
  } else {
    wire::Read query;
    query.set_kind(wire::Read::CONFLICT);
    query.set_id(bridge_.id());
    query.set_name(conflict.id());
    const auto found = co_await stored_.read(query);
    MUSTER_CO_TRY(found);
    value = found->value();
  }
  if (!value
      || conflict_id(conflict.scope(), conflict.key(), value->digest())
             != conflict.id())
    co_return fail(errc::aborted, "it has changed meanwhile");
  co_return value;
}

async<void> conflict_set::apply(const conflict_item& conflict) {
  const auto value = co_await value_of(conflict);
  MUSTER_CO_TRY(value);
  entry_comparison direction;
  set_direction(direction, bridge_, conflict.scope());
  const auto target = co_await side(direction.writable_for(conflict.key()));
  MUSTER_CO_TRY(target);
  const auto replaced =
      co_await (*target)->read(conflict.scope(), conflict.key());
  MUSTER_CO_TRY(replaced);
  MUSTER_CO_TRY(co_await (*target)->write(conflict.scope(), conflict.key(),
                                          *value, *replaced));
  if (conflict.is_extra())
    co_return result<void>();
  co_return co_await discard(conflict);
}

async<void> conflict_set::discard(const conflict_item& conflict) {
  auto change = change_of(bridge_);
  change.set_discard(conflict.id());
  if (!conflict.is_extra())
    co_return co_await stored_.write(change);
  const auto value = co_await value_of(conflict);
  MUSTER_CO_TRY(value);
  const auto target = co_await side(conflict.side());
  MUSTER_CO_TRY(target);
  const entry_store::optional_value none;
  co_return co_await (*target)->write(conflict.scope(), conflict.key(), none,
                                      *value);
}

async<std::size_t> resolve(const supervisor& bridges, wire::Bridge bridge,
                           std::string id, bool applies) {
  conflict_set conflicts(bridges, bridge);
  const auto selected = co_await conflicts.select(id);
  MUSTER_CO_TRY(selected);
  if (applies)
    MUSTER_CO_TRY(conflicts.completeness());
  std::size_t count = 0;
  for (const auto& conflict : *selected) {
    // Discarding an extra entry deletes its only copy, so it must be named.
    if (!applies && id.empty() && conflict.is_extra())
      continue;
    auto pending =
        applies ? conflicts.apply(conflict) : conflicts.discard(conflict);
    if (const auto done = co_await std::move(pending); !done)
      co_return fail(errc::failed_precondition,
                     entry_name(bridge, conflict.scope(), conflict.key()) + ": "
                         + done.error().message + " (resolved before it: "
                         + std::to_string(count) + ')');
    ++count;
  }
  co_return count;
}

} // namespace

async<wire::Conflicts> list_conflicts(const supervisor& bridges,
                                      wire::Bridge bridge, std::string id) {
  conflict_set conflicts(bridges, bridge);
  auto selected = co_await conflicts.select(id);
  MUSTER_CO_TRY(selected);
  if (selected->empty())
    MUSTER_CO_TRY(conflicts.completeness());
  wire::Conflicts out;
  out.set_conflict_count(static_cast<std::uint32_t>(selected->size()));
  for (auto& conflict : *selected) {
    if (!id.empty()) {
      const auto value = co_await conflicts.value_of(conflict);
      MUSTER_CO_TRY(value);
      conflict.set_content(value->value_or(wire::Value()).content());
    }
    if (out.conflicts_size() < listed_conflicts_max)
      *out.add_conflicts() = std::move(conflict);
  }
  co_return out;
}

async<std::size_t> apply_conflicts(const supervisor& bridges,
                                   wire::Bridge bridge, std::string id) {
  return resolve(bridges, std::move(bridge), std::move(id), true);
}

async<std::size_t> discard_conflicts(const supervisor& bridges,
                                     wire::Bridge bridge, std::string id) {
  return resolve(bridges, std::move(bridge), std::move(id), false);
}

} // namespace muster::bridge
