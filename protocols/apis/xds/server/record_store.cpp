#include "protocols/apis/xds/server/record_store.hpp"

#include <utility>
#include <vector>

#include <spdlog/spdlog.h>

#include "actors/api/node.hpp"
#include "actors/core/catalog/internal_documents.hpp"
#include "actors/core/catalog/table_snapshot.hpp"
#include "protocols/base/filter/literals.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::xds {

namespace {
namespace record_documents {

constexpr std::string_view kind = "internal-xds";
static_assert(kind.starts_with(catalog::internal_kinds));

/// Between commands, in case nodes with different settings undo each other's.
constexpr milliseconds pause{1'000};

void read(const catalog::table_snapshot& in, const std::string& prefix,
          std::map<record_key, stored_record>& to) {
  const auto first = std::string(kind) + '/' + prefix;
  in.documents().visit(first, [&](const catalog::document& one) {
    if (!one.name.starts_with(first))
      return false;
    if (const auto key = key_of_record(one))
      to[*key] = {parse_record(one.record.body()), one.record.modify_index()};
    return true;
  });
}

/// It has no effect if another node was faster.
frontend::proposal proposal_of(std::vector<record_write> writes,
                               wall_time now) {
  pb::CatalogChange change;
  for (auto& [key, index, body] : writes) {
    auto& guard = *change.mutable_documents()->add_guards();
    guard.set_kind(std::string(kind));
    guard.set_name(document_name(key));
    guard.set_index(index);
    auto& write = *change.mutable_documents()->add_writes();
    write.set_kind(guard.kind());
    write.set_name(guard.name());
    if (body)
      write.set_body(std::move(*body));
  }
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(now));
  command->set_catalog(change.SerializeAsString());
  return {partition_id{0}, std::move(command)};
}

} // namespace record_documents
} // namespace

std::optional<record_key> key_of_record(const catalog::document& document) {
  const std::string_view name = document.name;
  if (name.substr(0, name.find('/')) != record_documents::kind)
    return std::nullopt;
  return parse_document_name(document.own_name());
}

std::optional<std::uint64_t> stored_age(const catalog::table_snapshot& in,
                                        const service_key& service) {
  const auto* found =
      in.find_document(record_documents::kind, document_name(age_key(service)));
  if (found == nullptr)
    return std::nullopt;
  return parse_record(found->record.body()).number;
}

std::map<record_key, stored_record>
stored_versions(const catalog::table_snapshot& in, const std::string& space) {
  std::map<record_key, stored_record> out;
  for (const auto use : {version_use::last_valid, version_use::last_routable})
    record_documents::read(in, document_name({use, space, {}}), out);
  return out;
}

record_store::record_store(frontend::job_context context)
    : job_(context, {.name = "xds-records"}) {}

void record_store::start(std::size_t thread) {
  job_.start([self = shared_from_this()](
                 frontend::job_round& round) { return self->write(round); },
             thread);
}

void record_store::follow(snapshot_ptr now, api::catalog_ptr catalog,
                          bool may_differ) {
  snapshot_ = std::move(now);
  catalog_ = std::move(catalog);
  if (may_differ)
    job_.wake();
}

boost::asio::awaitable<bool> record_store::write(frontend::job_round& round) {
  if (!snapshot_ || !catalog_)
    co_return true;
  const auto& time = round.node().time();
  const auto now = time.steady();
  if (now < paused_until_) {
    round.wake_after(paused_until_ - now);
    co_return true;
  }
  std::map<record_key, stored_record> stored;
  record_documents::read(*catalog_, {}, stored);
  auto plan = planner_.next(*snapshot_, stored, now);
  for (const auto& space : plan.full_namespaces)
    if (full_namespaces_.insert(space).second)
      spdlog::warn(
          "namespace {} has too many namesakes or invalid xDS rules to "
          "store them all, so a restarted node may route differently",
          filter::quote(space));
  if (plan.next_removal)
    round.wake_after(*plan.next_removal - now);
  if (plan.writes.empty())
    co_return true;

  paused_until_ = now + record_documents::pause;
  auto command =
      record_documents::proposal_of(std::move(plan.writes), time.wall());
  const auto done = co_await round.propose(std::move(command));
  if (!done && done.error().code != errc::aborted)
    co_return false;
  round.wake_after(record_documents::pause);
  co_return true;
}

} // namespace muster::xds
