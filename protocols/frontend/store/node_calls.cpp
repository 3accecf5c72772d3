#include "protocols/frontend/store/node_calls.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "protocols/base/async/ask_each.hpp"
#include "protocols/frontend/store/validation.hpp"

namespace muster::common {

namespace {

partition_id partition_of(const call_scope& by, key_view key) {
  return model::config_partition(key.space, key.group,
                                 by.node.facts().partitions);
}

api::load_config request_for(const call_scope& by, key_view key) {
  return {
      by.meta,
      {std::string{key.space}, std::string{key.group}, std::string{key.name}}};
}

/// A refusal by `apply` is an error to who asked.
result<model::outcome> checked(result<model::outcome> answer) {
  if (answer && answer->code != errc::ok)
    return std::unexpected(answer->to_error());
  return answer;
}

} // namespace

awaitable<result<config_snapshot_ptr>> load_config(call_scope by,
                                                   key_view key) {
  if (auto known = by.node.configs().find(key))
    co_return std::move(*known);
  auto wanted = request_for(by, key);
  auto loaded =
      co_await ask(by.node.tables(partition_of(by, key)), std::move(wanted));
  MUSTER_CO_TRY(loaded);
  co_return std::move(loaded->snapshot);
}

awaitable<result<std::vector<std::size_t>>> filter_configs(
    call_scope by, std::span<const key_view> keys,
    const std::function<bool(std::size_t, const config_snapshot*)>& matches) {
  // This limits the contents that one request holds in memory.
  constexpr std::size_t concurrent_loads_max = 16;
  std::vector<std::size_t> out;
  for (std::size_t next = 0; next < keys.size();) {
    std::vector<std::size_t> misses;
    std::vector<api::state_actor> tables;
    for (; next < keys.size() && misses.size() < concurrent_loads_max; ++next) {
      const auto known = by.node.configs().find(keys[next]);
      if (!known) {
        misses.push_back(next);
        tables.push_back(by.node.tables(partition_of(by, keys[next])));
      } else if (matches(next, known->get())) {
        out.push_back(next);
      }
    }
    if (misses.empty())
      break;
    const auto make = [&](std::size_t i) {
      return request_for(by, keys[misses[i]]);
    };
    const auto loaded = co_await ask_each(std::move(tables), make);
    for (std::size_t i = 0; i < misses.size(); ++i) {
      if (!loaded[i])
        co_return std::unexpected(loaded[i].error());
      if (matches(misses[i], loaded[i]->snapshot.get()))
        out.push_back(misses[i]);
    }
  }
  std::ranges::sort(out);
  co_return out;
}

awaitable<result<std::vector<api::answer>>> ask_partitions(call_scope by,
                                                           pb::Query what) {
  // Partition 0 holds no configs.
  const auto count = by.node.facts().partitions;
  std::vector<api::state_actor> tables;
  for (std::uint64_t p = 1; p <= count; ++p)
    tables.push_back(by.node.tables(partition_id{p}));
  const auto make = [&by, &what](std::size_t i) {
    return api::query{by.meta, partition_id{i + 1}, what};
  };
  auto answers = co_await ask_each(std::move(tables), make);
  std::vector<api::answer> out;
  for (auto& one : answers) {
    MUSTER_CO_TRY(one);
    out.push_back(std::move(*one));
  }
  co_return out;
}

awaitable<result<model::outcome>>
propose(call_scope by, partition_id to,
        std::shared_ptr<const pb::Command> command) {
  api::propose message{by.meta, command};
  auto answer = co_await ask(by.node.replica(to), std::move(message));
  if (frontend::awaits_validation(answer)) {
    const frontend::proposal refused{to, std::move(command)};
    co_await frontend::validate_and_repeat(by, refused, answer);
  }
  co_return checked(std::move(answer));
}

awaitable<result<model::outcome>>
change_config(call_scope by, key_view key,
              std::shared_ptr<const pb::Command> command) {
  return propose(by, partition_of(by, key), std::move(command));
}

awaitable<result<model::outcome>>
change_service(call_scope by, const service_key& key,
               std::shared_ptr<const pb::Command> command) {
  const auto make = [&] { return api::change_service{by.meta, command}; };
  // As `ask_service`, but a write that has waited for a leader in vain is not
  // repeated: the deadline would turn "not done" into an unknown outcome.
  constexpr milliseconds retry_within{500};
  if (const auto slot = by.node.services().find(key.view())) {
    const auto began = by.node.time().steady();
    auto first = co_await ask(slot->actor(), make());
    if (first || first.error().code != errc::unavailable
        || by.node.time().steady() - began >= retry_within)
      co_return checked(std::move(first));
  }
  api::open_service open{by.meta, key};
  const auto opened = co_await ask(by.node.namespaces(), std::move(open));
  MUSTER_CO_TRY(opened);
  auto answer = co_await ask(opened->slot->actor(), make());
  co_return checked(std::move(answer));
}

} // namespace muster::common
