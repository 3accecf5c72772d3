#include "protocols/apis/admin/backup_age.hpp"

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/api/node.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/core/model/administration/domain.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::admin {

namespace {
namespace backup_age {

using boost::asio::awaitable;
using model::administration_domain;

constexpr partition_id stored_in{0};
constexpr milliseconds retry_interval{500};

/// What this node has last read.
struct known_backup {
  std::atomic<std::uint64_t> time_ms{0};
  std::atomic<bool> is_read{false};
  std::atomic<bool> awaits_upgrade{false};
};

awaitable<bool> reload(frontend::job_round& round,
                       std::shared_ptr<known_backup> known) {
  result<pb::administration::LastBackup> record =
      fail(errc::unavailable, "not read");
  known->awaits_upgrade = !frontend::is_upgrade_complete(
      round.node(), administration_domain::command_set);
  if (!known->awaits_upgrade) {
    const pb::administration::LastBackupRead query;
    const frontend::store client(round.node(), api::request_meta{}, stored_in);
    record = co_await client.read<administration_domain>(
        query, frontend::consistency::linearizable);
  }
  // A node can wait long for its cluster or an upgrade, which is no failure of
  // this job.
  if (!record) {
    round.wake_after(retry_interval);
    co_return true;
  }
  known->time_ms = record->time_ms();
  known->is_read = true;
  co_return true;
}

/// The text has no age in it, so that the status shows it once for all members.
std::optional<std::string> overdue_message(const known_backup& known,
                                           std::uint64_t now_ms,
                                           std::chrono::seconds max_age) {
  if (known.awaits_upgrade)
    return "backups cannot be recorded until all members run this version of "
           "Muster, so backup.max-age has no effect yet";
  if (!known.is_read)
    return std::nullopt;
  const auto time_ms = known.time_ms.load();
  const auto limit_ms =
      static_cast<std::uint64_t>(milliseconds(max_age).count());
  const std::string remedy =
      ". Check the scheduled backup, or run `musterctl backup FILE`";
  if (time_ms == 0)
    return "no backup has been recorded since backup.max-age was set" + remedy;
  if (now_ms <= time_ms + limit_ms)
    return std::nullopt;
  return "the last good backup was made at " + rfc3339_seconds(time_ms)
         + ", which is longer ago than backup.max-age allows" + remedy;
}

} // namespace backup_age
} // namespace

boost::asio::awaitable<result<void>> record_backup(common::context& call) {
  using model::administration_domain;
  if (!frontend::is_upgrade_complete(call.node,
                                     administration_domain::command_set))
    co_return fail(
        errc::failed_precondition,
        "backup.max-age needs all members to run this version of Muster");
  administration_domain::change change;
  change.set_record_backup(true);
  const frontend::store client(call.node, call.request.meta,
                               backup_age::stored_in);
  const auto outcome = co_await client.write<administration_domain>(change);
  MUSTER_CO_TRY(outcome);
  co_return result<void>{};
}

std::shared_ptr<const void>
watch_backup_age(frontend::job_context context, std::chrono::seconds max_age,
                 common::metrics_registry& metrics) {
  const auto known = std::make_shared<backup_age::known_backup>();
  metrics.add_warnings([known, max_age, &time = context.node.time()](
                           std::vector<common::warning>& warnings) {
    if (auto message = backup_age::overdue_message(
            *known, to_unix_ms(time.wall()), max_age))
      warnings.push_back({"backup_overdue", std::move(*message)});
  });
  metrics.add_value(
      "muster_backup_timestamp_seconds",
      "When the last good backup was made, or 0 if none is recorded", "gauge",
      [known] { return static_cast<double>(known->time_ms) / 1000; });
  auto job = std::make_shared<frontend::job>(
      context,
      api::job_spec{.name = "backup-age",
                    .tables = {model::administration_domain::last_backup},
                    .state = api::runs_while::running});
  job->start([known](frontend::job_round& round) {
    return backup_age::reload(round, known);
  });
  return job;
}

} // namespace muster::admin
