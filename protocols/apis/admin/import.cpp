#include "protocols/apis/admin/import.hpp"

#include <algorithm>

#include "actors/core/model/import/domain.hpp"
#include "actors/core/model/import/records.hpp"
#include "protocols/apis/admin/members.hpp"
#include "protocols/apis/admin/routes.hpp"
#include "protocols/base/async/ask_each.hpp"
#include "protocols/frontend/routing/json_handler.hpp"
#include "protocols/frontend/store/node_calls.hpp"
#include "protocols/frontend/store/validation.hpp"

namespace muster::admin {

namespace {

/// A record that passed the check.
struct parcel {
  partition_id partition;
  std::string bytes;
  imports::verdict* verdict = nullptr;
};
using parcels = std::vector<parcel>;

constexpr const char* unreadable =
    "a partition returned no result for the import";

awaitable<result<void>> propose_all(common::call_scope by, const parcels& all) {
  std::vector<frontend::proposal> commands;
  for (const auto& each : all) {
    auto command = std::make_shared<pb::Command>();
    command->set_time_ms(to_unix_ms(by.node.time().wall()));
    command->set_imported(each.bytes);
    commands.push_back({each.partition, std::move(command)});
  }
  const auto outcomes = co_await frontend::propose_all(by, std::move(commands));
  for (std::size_t i = 0; i < all.size(); ++i) {
    MUSTER_CO_TRY(outcomes[i]);
    if (outcomes[i]->code != errc::ok)
      co_return fail(outcomes[i]->code, outcomes[i]->message);
    if (!all[i].verdict->ParseFromString(outcomes[i]->data))
      co_return fail(errc::internal, unreadable);
  }
  co_return result<void>{};
}

awaitable<result<void>> compare_all(common::call_scope by, const parcels& all) {
  std::vector<api::state_actor> tables;
  tables.reserve(all.size());
  for (const auto& each : all)
    tables.push_back(by.node.tables(each.partition));
  const auto make = [&](std::size_t i) {
    api::query question{by.meta, all[i].partition, {}};
    question.what.set_imported(all[i].bytes);
    return question;
  };
  const auto answers = co_await common::ask_each(std::move(tables), make);
  for (std::size_t i = 0; i < all.size(); ++i) {
    MUSTER_CO_TRY(answers[i]);
    if (!all[i].verdict->ParseFromString(answers[i]->what->imported()))
      co_return fail(errc::internal, unreadable);
  }
  co_return result<void>{};
}

/// Unlike `frontend::is_upgrade_complete`, this does not count a member that
/// has not reported its version yet. The leader then refuses the import for
/// now, which is better than revoking tokens while a new cluster is starting.
bool has_member_before_nacos_access(const api::node& node) {
  const auto members = node.members();
  return std::ranges::any_of(members->all, [&](const cluster::member& one) {
    return one.id != members->self && one.command_set != 0
           && one.command_set < model::import_domain::nacos_access_command_set;
  });
}

/// Names the records that the import has changed.
void describe_import(const pb::ImportBatch& batch,
                     const pb::ImportAnswer& answer, common::audit_list& to) {
  if (batch.dry_run()) {
    to.add("dry run");
    return;
  }
  for (int at = 0; at < batch.records_size(); ++at) {
    const auto kind = answer.verdicts(at).kind();
    if (kind != imports::verdict::ADDED && kind != imports::verdict::UPDATED)
      continue;
    const auto& one = batch.records(at);
    to.add(imports::name_of(one.what_case()), imports::name_of(one));
  }
}

awaitable<result<response>> import_posted(context& c) {
  pb::ImportBatch batch;
  const auto body = c.request.body;
  if (body.empty()
      || !batch.ParseFromArray(body.data(), static_cast<int>(body.size()))
      || batch.records_size() > imports::batch_records_max)
    co_return fail(errc::invalid_argument,
                   "the request body must be a batch of at most "
                       + std::to_string(imports::batch_records_max)
                       + " records: use musterctl migrate");
  auto answer = co_await import_batch(c.node, c.request.meta, batch);
  MUSTER_CO_TRY(answer);
  describe_import(batch, *answer, c.request.change_details);
  if (!batch.list_namespace().empty()) {
    const common::call_scope by{c.node, c.request.meta};
    pb::Query question;
    question.set_config_names_in(batch.list_namespace());
    const auto parts = co_await common::ask_partitions(by, question);
    MUSTER_CO_TRY(parts);
    for (const auto& part : *parts)
      for (const auto& name : part.what->config_names().names()) {
        auto& key = *answer->add_listed();
        key.set_namespace_id(name.space());
        key.set_group(name.group());
        key.set_data_id(name.data_id());
      }
  }
  co_return http::reply(200, "application/x-protobuf", to_bytes(*answer));
}

/// No permission can be granted on resources that start with `console/`.
constexpr common::route routes[] = {
    {.verb = http::method::post,
     .pattern = "/v1/import",
     .needs = {common::scope::accounts, common::action::write,
               common::resource::fixed, "console/import"},
     .call = &frontend::json_handler<import_posted, answer_of>,
     .body_bytes_max = 32U << 20U}};

} // namespace

awaitable<result<pb::ImportAnswer>> import_batch(api::node& node,
                                                 api::request_meta meta,
                                                 const pb::ImportBatch& batch) {
  pb::ImportAnswer answer;
  parcels all;
  const bool is_upgraded = !has_member_before_nacos_access(node);
  for (auto each : batch.records()) {
    each.set_keeps_nacos_access(is_upgraded
                                && (each.has_user() || each.has_permission()));
    auto* verdict = answer.add_verdicts();
    if (const auto fine = imports::check(each))
      all.push_back({imports::partition_of(each, node.facts().partitions),
                     to_bytes(each), verdict});
    else
      *verdict = imports::make_verdict(imports::verdict::REFUSED,
                                       fine.error().message);
  }
  const common::call_scope by{node, meta};
  // GCC 14 crashes if a pointer to these functions is kept in this coroutine.
  auto sending = batch.dry_run() ? compare_all(by, all) : propose_all(by, all);
  MUSTER_CO_TRY(co_await std::move(sending));
  co_return answer;
}

common::product import_product() {
  auto out = http_product();
  out.routes = routes;
  out.audit = {};
  return out;
}

} // namespace muster::admin
