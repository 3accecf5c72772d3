#include "protocols/apis/admin/suspension.hpp"

#include <cstddef>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <vector>

#include <spdlog/spdlog.h>

#include "actors/core/base/join.hpp"
#include "actors/core/model/suspension/domain.hpp"
#include "actors/core/raft/ports.hpp"
#include "protocols/apis/admin/members.hpp"
#include "protocols/apis/admin/routes.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/routing/json_handler.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::admin {

namespace {
namespace suspension {

using jobs::integration_set;
using model::suspension_domain;

constexpr partition_id stored_in{0};
constexpr milliseconds retry_interval{100};

std::vector<std::string_view> names_in(integration_set features) {
  std::vector<std::string_view> out;
  for (std::size_t at = 0; at < features.size(); ++at)
    if (features.test(at))
      out.push_back(jobs::integration_names.at(at));
  return out;
}

std::string list_of(integration_set features) {
  return join(names_in(features), ", ");
}

/// The record as this node last read it.
struct known_record {
  integration_set features;
  bool is_recovery = false;
  /// False if it is from the node's own tables, which can lack a later resume.
  bool is_current = false;
};
using known_cell = api::handle_cell<std::shared_ptr<const known_record>>;

std::string describe(integration_set features, bool is_recovery) {
  return std::string("this cluster was ")
         + (is_recovery ? "recovered from a survivor"
                        : "restored from a backup")
         + ", so these integrations are suspended: " + list_of(features)
         + ". If the original cluster is gone for good, run `musterctl "
           "resume`";
}

/// Returns nullopt if the tables cannot tell, because they are still empty. The
/// record is as old as the cluster, so any later state of the tables shows it.
std::optional<pb::SuspensionRecord> read_own_tables(raft::state_store& tables) {
  const auto applied = tables.applied(stored_in);
  if (!applied || applied->index == log_index{})
    return std::nullopt;
  pb::SuspensionRecord out;
  try {
    suspension_domain::query(*tables.reader(stored_in), {}, out);
  } catch (const state_error&) {
    return std::nullopt;
  }
  return out;
}

void adopt(const pb::SuspensionRecord& record, bool is_current,
           api::job_host& host, known_cell& known) {
  const known_record now{integration_set{record.integrations()},
                         record.cause() == pb::SuspensionRecord::RECOVERY,
                         is_current};
  const auto before = known.load();
  const bool was_logged = before && before->is_current;
  if (is_current && !was_logged && now.features.any())
    spdlog::warn("{}", describe(now.features, now.is_recovery));
  if (was_logged && before->features != now.features)
    spdlog::info("resumed these integrations: {}",
                 list_of(before->features & ~now.features));
  host.set_suspended(now.features);
  known.store(std::make_shared<const known_record>(now));
}

awaitable<bool> reload(frontend::job_round& round, api::job_host& host,
                       std::shared_ptr<known_cell> known) {
  if (const auto before = known->load(); before && before->features.none())
    co_return true;
  const pb::SuspensionRead what;
  const frontend::store client(round.node(), api::request_meta{}, stored_in);
  const auto record = co_await client.read<suspension_domain>(
      what, frontend::consistency::linearizable);
  // A node can wait long for its cluster, which is no failure of this job.
  if (record)
    adopt(*record, true, host, *known);
  else
    round.wake_after(retry_interval);
  co_return true;
}

/// Only integrations that are enabled on this node need an operator.
void warn_if_suspended(const api::job_host& host, const known_cell& known,
                       std::vector<common::warning>& to) {
  const auto record = known.load();
  if (!record || record->features.none())
    return;
  integration_set enabled;
  for (const auto& job : host.status())
    if (job.integration)
      enabled.set(jobs::bit_of(*job.integration));
  if (const auto waiting = enabled & record->features; waiting.any())
    to.push_back(
        {"integrations_suspended", describe(waiting, record->is_recovery)});
}

/// An empty list means all.
result<integration_set> parse_names(std::string_view list) {
  const auto all = integration_set{}.set();
  if (list.empty())
    return all;
  integration_set out;
  for (const auto part : std::views::split(list, ',')) {
    const std::string_view name(part.begin(), part.end());
    const auto feature = jobs::integration_named(name);
    if (!feature)
      return fail(errc::invalid_argument,
                  "unknown integration \"" + std::string(name.substr(0, 64))
                      + "\": use one of " + list_of(all));
    out.set(jobs::bit_of(*feature));
  }
  return out;
}

awaitable<result<std::string>> resume(context& c) {
  const auto wanted = parse_names(c.request.params().get("integrations"));
  MUSTER_CO_TRY(wanted);
  const frontend::store client(c.node, c.request.meta, stored_in);
  const pb::SuspensionRead what;
  auto before = co_await client.read<suspension_domain>(
      what, frontend::consistency::linearizable);
  // A needless command would put a newer command set into the log.
  if (before && (integration_set{before->integrations()} & *wanted).any()) {
    pb::Resume command;
    command.set_integrations(static_cast<std::uint32_t>(wanted->to_ulong()));
    const auto done = co_await client.write<suspension_domain>(command);
    before = frontend::decode_outcome<pb::SuspensionRecord>(done);
  }
  MUSTER_CO_TRY(before);
  const integration_set suspended{before->integrations()};
  std::string json;
  common::json_out out(json);
  out.object().key("resumed").values(names_in(suspended & *wanted));
  out.key("suspended").values(names_in(suspended & ~*wanted));
  out.end();
  co_return json;
}

/// For administrators only, because other systems are affected.
constexpr common::route rows[] = {
    {http::method::post,
     "/v1/cluster/resume",
     {common::scope::accounts, common::action::write, common::resource::fixed,
      "console/resume"},
     common::compat_switch::none,
     &frontend::json_handler<resume, answer_of>}};

} // namespace suspension
} // namespace

std::shared_ptr<const void>
follow_suspension(frontend::job_context context, raft::state_store& tables,
                  common::metrics_registry& metrics) {
  auto& host = context.host;
  const auto known = std::make_shared<suspension::known_cell>();
  if (const auto record = suspension::read_own_tables(tables))
    suspension::adopt(*record, false, host, *known);
  else
    host.set_suspended(jobs::integration_set{}.set());
  metrics.add_warnings([&host, known](std::vector<common::warning>& to) {
    suspension::warn_if_suspended(host, *known, to);
  });
  // The SQL mirror's takeover needs the result while the node is starting.
  auto job = std::make_shared<frontend::job>(
      context, api::job_spec{.name = "suspension",
                             .tables = {model::suspension_domain::records},
                             .state = api::runs_while::running});
  job->start([&host, known](frontend::job_round& round) {
    return suspension::reload(round, host, known);
  });
  return job;
}

common::product resume_product() {
  static constexpr std::string_view audited[] = {"integrations"};
  auto out = http_product();
  out.routes = suspension::rows;
  out.audit = {.params = audited};
  return out;
}

} // namespace muster::admin
