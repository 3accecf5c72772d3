#include "protocols/frontend/store/config_wait.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <string_view>
#include <utility>

#include "protocols/base/async/worker_loop.hpp"

namespace muster::common {

awaitable<result<bool>> config_wait::differs(std::size_t item) {
  const auto snapshot = co_await load_config(by_, keys_[item]);
  MUSTER_CO_TRY(snapshot);
  co_return differs_(item, snapshot->get());
}

awaitable<result<config_wait::items>> config_wait::compare() {
  return keys_.size() > large_list_rows ? compare_in_worker() : compare_here();
}

awaitable<result<config_wait::items>> config_wait::compare_in_worker() {
  result<items> changed;
  std::function<awaitable<void>()> task = [&]() -> awaitable<void> {
    changed = co_await compare_here();
  };
  const auto ran = co_await run_in_worker_loop(std::move(task));
  MUSTER_CO_TRY(ran);
  co_return changed;
}

awaitable<result<config_wait::items>> config_wait::compare_here() {
  return filter_configs(by_, keys_, differs_);
}

awaitable<result<void>> config_wait::watch() {
  return watch_configs(by_, *inbox_, keys_);
}

awaitable<result<void>> watch_configs(call_scope by, actor_bridge::inbox& inbox,
                                      std::span<const key_view> keys) {
  std::map<std::pair<std::string_view, std::string_view>,
           std::vector<std::string>>
      groups;
  for (const auto& key : keys)
    groups[{key.space, key.group}].emplace_back(key.name);
  for (auto& [where, names] : groups) {
    // The request's deadline is for the long poll; registering is quick.
    api::open_config_group open;
    open.meta.trace = by.meta.trace;
    open.space = where.first;
    open.group = where.second;
    const auto group = co_await ask(by.node.namespaces(), std::move(open));
    MUSTER_CO_TRY(group);
    MUSTER_CO_TRY(co_await inbox.watch(*group, std::move(names)));
  }
  co_return result<void>{};
}

/// Returns the item that the events refer to, if it differs now.
awaitable<result<config_wait::items>> config_wait::compare_fired(
    std::vector<std::shared_ptr<const api::config_fired>> fired) {
  items changed;
  for (const auto& one : fired) {
    const auto item = std::ranges::find(keys_, one->change.key.view());
    if (item == keys_.end())
      continue;
    const auto number = static_cast<std::size_t>(item - keys_.begin());
    const auto other = co_await differs(number);
    MUSTER_CO_TRY(other);
    if (*other) {
      changed.push_back(number);
      co_return changed;
    }
  }
  co_return changed;
}

/// After a watch was lost or overflowed, all items are compared again.
awaitable<result<config_wait::items>> config_wait::recheck() {
  auto fired = inbox_->take_configs();
  const auto overflow = inbox_->take_overflow();
  const auto lost = inbox_->take_lost();
  over_ = fired.empty() && !overflow && !lost;
  if (lost) {
    const auto again = co_await watch();
    MUSTER_CO_TRY(again);
  }
  if (lost || overflow)
    co_return co_await compare();
  co_return co_await compare_fired(std::move(fired));
}

awaitable<result<config_wait::items>> config_wait::hold(steady_time until) {
  inbox_ = actor_bridge::here().open_inbox();
  MUSTER_CO_TRY(co_await watch());
  // Compare again, to catch changes made before the watches were registered.
  auto changed = co_await compare();
  while (changed && changed->empty() && !over_) {
    co_await inbox_->wait(until, client_);
    changed = co_await recheck();
  }
  co_return changed;
}

} // namespace muster::common
