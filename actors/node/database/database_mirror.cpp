#include "actors/node/database/database_mirror.hpp"

#include <algorithm>
#include <optional>
#include <stop_token>

#include <prometheus/metric_family.h>
#include <spdlog/spdlog.h>

#include "actors/node/database/initial_import.hpp"
#include "actors/node/database/mirror_rounds.hpp"
#include "actors/node/database/take_over.hpp"
#include "actors/node/settings/settings.hpp"
#include "actors/runtime/node/node.hpp"
#include "protocols/common/metric_list.hpp"
#include "protocols/frontend/jobs/job.hpp"
#include "storage/mysql/connection.hpp"
#include "storage/postgres/connection.hpp"

namespace muster {

namespace {

using prometheus::MetricFamily;

/// Changes within one pause share a transaction.
constexpr milliseconds round_pause{100};
/// A node that leads nothing only checks that the database is still there.
constexpr milliseconds follower_pause{1'000};
constexpr milliseconds retry_pause_max{2'000};
constexpr milliseconds repeat_warning_after{60'000};

enum class standing : std::uint8_t { starting, mirroring, failing, foreign };
constexpr std::pair<standing, const char*> standing_names[] = {
    {standing::starting, "starting"},
    {standing::mirroring, "mirroring"},
    {standing::failing, "failing"},
    {standing::foreign, "foreign"}};

std::optional<database_url> url_of(const settings& s) {
  auto url = mirror_url(s.database.url.text, s.database.allows_mysql);
  if (!url)
    return std::nullopt;
  for (const auto* further : {&s.database.url_1, &s.database.url_2})
    if (const auto other = parse_database_url(further->text);
        other && other->kind == url->kind)
      std::ranges::copy(other->hosts, std::back_inserter(url->hosts));
    else if (!further->text.empty())
      spdlog::warn("ignoring db.url.1 or db.url.2: not a URL of the same "
                   "product as db.url");
  if (url->user.empty())
    url->user = s.database.user;
  if (url->password.text.empty())
    url->password = s.database.password;
  if (!s.database.time_zone.empty())
    url->time_zone = s.database.time_zone;
  return url;
}

storage::sql::mirror_database::opener opener_of(const database_url& url,
                                                const std::stop_token& stop) {
  return [url, stop] {
    return url.kind == database_url::product::postgres
               ? storage::postgres::open_writer(url, stop)
               : storage::mysql::open_writer(url, stop);
  };
}

class mirror_job final : public database_mirror {
public:
  mirror_job(const database_url& url, std::chrono::days history_kept,
             runtime::node& node, raft::log_store& logs,
             raft::state_store& tables)
      : node_(node), is_first_start_(is_first_start(logs, tables)),
        database_(product_name(url), opener_of(url, stop_.get_token()),
                  node.facts().partitions),
        rounds_({node.figures(), node.time(), logs, tables, database_,
                 history_kept, stop_.get_token()}) {}
  ~mirror_job() override { stop_.request_stop(); }

  void start(const frontend::job_context& context) override {
    job_.emplace(context,
                 api::job_spec{.name = "sql-mirror",
                               .wakes_on_any_leadership = true,
                               .timing = {.interval = follower_pause,
                                          .retry_min = 2 * round_pause,
                                          .retry_max = retry_pause_max},
                               .state = api::runs_while::running});
    job_->start_blocking(
        [this, &pool = context.pool](frontend::job_round& round) {
          return run(pool, round);
        });
  }

  void stop() override {
    stop_.request_stop();
    job_.reset();
    database_.disconnect();
  }

  std::vector<MetricFamily> Collect() const override {
    common::metric_list out;
    for (const auto now = standing_.load();
         const auto& [state, name] : standing_names)
      out.gauge("muster_db_state",
                "1 for the current state of the SQL mirror; foreign means that "
                "the database is not this cluster's mirror",
                state == now ? 1 : 0, {{"state", name}});
    out.gauge("muster_db_lag_seconds",
              "Seconds that the SQL mirror lags behind the partitions that "
              "this node leads",
              std::chrono::duration<double>(rounds_.lag()).count());
    const auto count = [&out](const char* name, const char* help,
                              const runtime::figure& of) {
      out.counter(name, help, static_cast<double>(of.get()));
    };
    const auto& counts = rounds_.counts();
    count("muster_db_errors_total", "Failed attempts to update the SQL mirror",
          errors_);
    count("muster_db_transactions_total",
          "Transactions committed to the SQL mirror", counts.transactions);
    count("muster_db_reconciliations_total",
          "Full comparisons of a partition with the SQL mirror, needed after "
          "log compaction",
          counts.reconciliations);
    count("muster_db_rows_skipped_total",
          "Rows skipped because the database could not store them",
          counts.skipped);
    return out.take();
  }

private:
  bool run(common::io_pool& pool, frontend::job_round& round) {
    const auto done = step(pool);
    if (!done) {
      if (!stop_.stop_requested())
        note_failure(done.error());
      return false;
    }
    // The mirror follows the logs of the partitions, which have no row events.
    if (standing_ != standing::mirroring || leads_any_partition())
      round.wake_after(round_pause);
    return true;
  }

  bool leads_any_partition() const {
    return std::ranges::any_of(
        node_.figures().partitions,
        [](const auto& each) { return each.leads.get() != 0; });
  }

  result<void> step(common::io_pool& pool) {
    if (cluster_.empty()) {
      auto id = settle_take_over(
          {node_, pool, database_, is_first_start_, stop_.get_token()});
      if (!id)
        return std::unexpected(id.error());
      cluster_ = std::move(*id);
      return {};
    }
    auto done = rounds_.run(cluster_);
    if (done
        && standing_.exchange(standing::mirroring) != standing::mirroring) {
      spdlog::info("database: mirroring this cluster's data");
      last_warning_.clear();
    }
    return done;
  }

  void note_failure(const error& why) {
    errors_.add();
    if (const auto now = node_.time().steady();
        why.message != last_warning_
        || now - warned_at_ >= repeat_warning_after) {
      spdlog::warn("database: {}{}",
                   cluster_.empty() ? "the initial import is waiting: " : "",
                   why.message);
      last_warning_ = why.message;
      warned_at_ = now;
    }
    standing_ = why.code == errc::permission_denied ? standing::foreign
                                                    : standing::failing;
  }

  runtime::node& node_;
  const bool is_first_start_;
  std::stop_source stop_;
  storage::sql::mirror_database database_;
  mirror_rounds rounds_;
  std::string cluster_; ///< empty until the take-over is settled
  std::atomic<standing> standing_{standing::starting};
  runtime::figure errors_;
  std::string last_warning_;
  steady_time warned_at_;
  std::optional<frontend::job> job_; ///< last: it ends before what it uses
};

} // namespace

std::shared_ptr<database_mirror>
make_database_mirror(const settings& chosen, runtime::node& node,
                     raft::log_store& logs, raft::state_store& tables) {
  auto url = url_of(chosen);
  if (!url)
    return nullptr;
  node.keep_closed(true);
  return std::make_shared<mirror_job>(
      *url, std::chrono::days(chosen.config.retention_days), node, logs,
      tables);
}

} // namespace muster
