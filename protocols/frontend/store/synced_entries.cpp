#include "protocols/frontend/store/synced_entries.hpp"

#include <utility>

#include "actors/api/node.hpp"
#include "actors/core/model/sync/domain.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::frontend {

using boost::asio::awaitable;

namespace {

constexpr int removals_per_command = 200;

awaitable<result<pb::SyncFound>> read_synced(api::node& node,
                                             std::uint64_t partition,
                                             const pb::SyncRead& query) {
  const store from(node, {}, partition_id{partition});
  co_return co_await from.read<model::sync_domain>(query,
                                                   consistency::linearizable);
}

} // namespace

awaitable<result<void>> create_namespace(store partition_zero,
                                         std::string space) {
  if (space == public_namespace)
    co_return result<void>();
  pb::Command command;
  command.mutable_namespace_put()->set_id(space);
  command.mutable_namespace_put()->set_name(space);
  auto done = co_await partition_zero.write(std::move(command));
  if (!done && done.error().code != errc::already_exists)
    co_return std::unexpected(std::move(done.error()));
  co_return result<void>();
}

partition_id partition_of(const api::node& node, const pb::ConfigKey& key) {
  return model::config_partition(key.namespace_id(), key.group(),
                                 node.facts().partitions);
}

awaitable<result<std::vector<pb::SyncedEntry>>>
read_synced_entries(api::node& node, std::string source, bool of_configs) {
  std::vector<pb::SyncedEntry> out;
  pb::SyncRead query;
  query.set_source(std::move(source));
  query.set_of_configs(of_configs);
  const auto last = of_configs ? node.facts().partitions : 0;
  for (std::uint64_t partition = of_configs ? 1 : 0; partition <= last;) {
    auto found = co_await read_synced(node, partition, query);
    MUSTER_CO_TRY(found);
    for (auto& entry : *found->mutable_entries())
      out.push_back(std::move(entry));
    query.set_from(found->next());
    if (found->next().empty())
      ++partition;
  }
  co_return out;
}

awaitable<result<std::set<std::string>>> read_synced_sources(api::node& node) {
  std::set<std::string> out;
  const pb::SyncRead all;
  for (std::uint64_t i = 0; i <= node.facts().partitions; ++i) {
    const store from(node, {}, partition_id{i});
    const auto found =
        co_await from.read<model::sync_domain>(all, consistency::local);
    MUSTER_CO_TRY(found);
    out.insert(found->sources().begin(), found->sources().end());
  }
  co_return out;
}

awaitable<result<void>>
remove_synced_entries(api::node& node, std::string source, bool of_configs) {
  const auto found = co_await read_synced_entries(node, source, of_configs);
  MUSTER_CO_TRY(found);
  pb::SyncChange change;
  for (const auto& entry : *found) {
    if (of_configs) {
      *change.mutable_config()->mutable_key() = entry.config();
      change.mutable_config()->set_revision(to_unix_ms(node.time().wall()));
    } else {
      change.add_instances()->set_object(entry.id());
      if (change.instances_size() < removals_per_command
          && &entry != &found->back())
        continue;
    }
    change.set_source(source);
    const store to(node, {},
                   of_configs ? partition_of(node, entry.config())
                              : partition_id{0});
    MUSTER_CO_TRY(co_await to.write<model::sync_domain>(change));
    change.Clear();
  }
  co_return result<void>{};
}

} // namespace muster::frontend
