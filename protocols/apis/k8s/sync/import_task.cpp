#include "protocols/apis/k8s/sync/import_task.hpp"

#include <utility>

#include "actors/api/node.hpp"
#include "actors/core/model/config/tables.hpp"
#include "actors/core/model/naming/tables.hpp"
#include "actors/core/model/sync/domain.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::k8s {

using boost::asio::awaitable;

result<void> import_task::release() {
  stored_.release();
  on_change();
  return check_current();
}

awaitable<result<bool>> import_task::load(frontend::job_round& round) {
  if (!must_load_)
    co_return false;
  auto source = rules().source();
  const auto found = co_await frontend::read_synced_entries(
      round.node(), std::move(source), of_configs_);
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
  if (namespaces_.contains(space))
    co_return result<void>{};
  const frontend::store partition(round, partition_id{0});
  MUSTER_CO_TRY(co_await frontend::create_namespace(partition, space));
  namespaces_.insert(space);
  co_return result<void>{};
}

void import_task::visit_items(const item_visitor& visit) const {
  for (const auto& [id, one] : stored_.entries())
    visit(one.object, one.target, one.weight);
}

} // namespace muster::k8s
