#include "protocols/apis/k8s/sync/import_task.hpp"

#include <utility>

#include "actors/api/node.hpp"
#include "actors/core/model/config/tables.hpp"
#include "actors/core/model/naming/tables.hpp"
#include "actors/core/model/sync/domain.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::k8s {

using boost::asio::awaitable;

namespace {

constexpr int removals_per_command = 200;

awaitable<result<pb::SyncFound>> read_synced(api::node& node,
                                             std::uint64_t partition,
                                             const pb::SyncRead& what) {
  const frontend::store from(node, {}, partition_id{partition});
  co_return co_await from.read<model::sync_domain>(
      what, frontend::consistency::linearizable);
}

} // namespace

partition_id partition_of(const api::node& node, const pb::ConfigKey& key) {
  return model::config_partition(key.namespace_id(), key.group(),
                                 node.facts().partitions);
}

awaitable<result<std::vector<pb::SyncedEntry>>>
read_entries(api::node& node, std::string source, bool of_configs) {
  std::vector<pb::SyncedEntry> out;
  pb::SyncRead what;
  what.set_source(std::move(source));
  what.set_of_configs(of_configs);
  const auto last = of_configs ? node.facts().partitions : 0;
  for (std::uint64_t partition = of_configs ? 1 : 0; partition <= last;) {
    auto found = co_await read_synced(node, partition, what);
    MUSTER_CO_TRY(found);
    for (auto& one : *found->mutable_entries())
      out.push_back(std::move(one));
    what.set_from(found->next());
    if (found->next().empty())
      ++partition;
  }
  co_return out;
}

awaitable<result<std::set<std::string>>> read_sources(api::node& node) {
  std::set<std::string> out;
  const pb::SyncRead all;
  for (std::uint64_t i = 0; i <= node.facts().partitions; ++i) {
    const frontend::store from(node, {}, partition_id{i});
    const auto found = co_await from.read<model::sync_domain>(
        all, frontend::consistency::local);
    MUSTER_CO_TRY(found);
    out.insert(found->sources().begin(), found->sources().end());
  }
  co_return out;
}

awaitable<result<void>> remove_entries(api::node& node, std::string source,
                                       bool of_configs) {
  const auto found = co_await read_entries(node, source, of_configs);
  MUSTER_CO_TRY(found);
  pb::SyncChange change;
  for (const auto& one : *found) {
    if (of_configs) {
      *change.mutable_config()->mutable_key() = one.config();
      change.mutable_config()->set_revision(to_unix_ms(node.time().wall()));
    } else {
      change.add_instances()->set_object(one.id());
      if (change.instances_size() < removals_per_command
          && &one != &found->back())
        continue;
    }
    change.set_source(source);
    const frontend::store to(node, {},
                             of_configs ? partition_of(node, one.config())
                                        : partition_id{0});
    MUSTER_CO_TRY(co_await to.write<model::sync_domain>(change));
    change.Clear();
  }
  co_return result<void>{};
}

result<void> import_task::release() {
  stored_.release();
  on_change();
  return check_current();
}

awaitable<result<bool>> import_task::load(frontend::job_round& round) {
  if (!must_load_)
    co_return false;
  auto source = rules().source();
  const auto found =
      co_await read_entries(round.node(), std::move(source), of_configs_);
  MUSTER_CO_TRY(found);
  ledger::entry_map entries;
  for (const auto& one : *found)
    if (of_configs_)
      entries[one.id()] = {one.object(),
                           text_of(model::to_config_key(one.config())),
                           one.digest(), 1};
    else
      entries[one.id()] = {one.id(),
                           text_of(model::to_service_key(one.service())),
                           one.digest(), one.instance_count()};
  stored_.load(std::move(entries));
  must_load_ = false;
  co_return true;
}

awaitable<result<void>> import_task::write(frontend::job_round& round,
                                           partition_id to,
                                           pb::SyncChange& change) {
  change.set_source(rules().source());
  const frontend::store partition(round, to);
  const auto done = co_await partition.write<model::sync_domain>(change);
  if (done) {
    ++parts().counters->writes;
    co_return result<void>{};
  }
  must_load_ = must_load_ || done.error().code != errc::already_exists;
  co_return std::unexpected(done.error());
}

awaitable<result<void>>
import_task::create_namespace(frontend::job_round& round,
                              const std::string& space) {
  if (space == public_namespace || namespaces_.contains(space))
    co_return result<void>{};
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(round.node().time().wall()));
  command->mutable_namespace_put()->set_id(space);
  command->mutable_namespace_put()->set_name(space);
  frontend::proposal creation{partition_id{0}, std::move(command)};
  const auto done = co_await round.propose(std::move(creation));
  if (!done && done.error().code != errc::already_exists)
    co_return std::unexpected(done.error());
  namespaces_.insert(space);
  co_return result<void>{};
}

void import_task::visit_items(const item_visitor& visit) const {
  for (const auto& [id, one] : stored_.entries())
    visit(one.object, one.target, one.weight);
}

} // namespace muster::k8s
