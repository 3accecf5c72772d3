#include "actors/node/database/database_mirror.hpp"

#include <algorithm>
#include <mutex>
#include <optional>
#include <stop_token>

#include <prometheus/metric_family.h>
#include <spdlog/spdlog.h>

#include "actors/node/database/initial_import.hpp"
#include "actors/node/database/mirror_rounds.hpp"
#include "actors/node/database/take_over.hpp"
#include "actors/node/settings/settings.hpp"
#include "actors/runtime/node/node.hpp"
#include "actors/support/external/remote_system.hpp"
#include "protocols/apis/admin/database.hpp"
#include "protocols/base/metrics/metric_list.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/base/text/json_out.hpp"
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
/// A running cluster sends a heartbeat to its database every 5 seconds.
constexpr milliseconds owner_silence{12'000};

enum class standing : std::uint8_t {
  starting,
  mirroring,
  failing,
  foreign,
  suspended
};
constexpr std::pair<standing, const char*> standing_names[] = {
    {standing::starting, "starting"},
    {standing::mirroring, "mirroring"},
    {standing::failing, "failing"},
    {standing::foreign, "foreign"},
    {standing::suspended, "suspended"}};

constexpr const char* database_ahead_text =
    "the SQL mirror has newer changes than the cluster, whose data directories "
    "were probably rolled back. Run `musterctl database claim`";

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
  if (!s.database.time_zone.empty())
    url->time_zone = s.database.time_zone;
  return url;
}

/// The mirror has its own warnings, so it reports no failures here.
external::remote_system credentials_of(const settings& s) {
  return external::remote_system(
      {.title = "the SQL database",
       .credentials = {{"db.url", s.database.url.text},
                       {"db.user", s.database.user},
                       {"db.password", s.database.password.text}},
       .bound_to = {"db.url", "db.url.1", "db.url.2"}});
}

database_url with_credentials(database_url url,
                              const external::remote_system& database) {
  if (const auto latest = parse_database_url(database.credential("db.url"))) {
    url.user = latest->user;
    url.password = latest->password;
  }
  if (url.user.empty())
    url.user = database.credential("db.user");
  if (url.password.text.empty())
    url.password.text = database.credential("db.password");
  return url;
}

storage::sql::mirror_database::opener
opener_of(const database_url& address, const external::remote_system& database,
          const std::stop_token& stop) {
  return [address, database, stop] {
    const auto url = with_credentials(address, database);
    return url.kind == database_url::product::postgres
               ? storage::postgres::open_writer(url, stop)
               : storage::mysql::open_writer(url, stop);
  };
}

class mirror_job final : public database_mirror {
public:
  mirror_job(const database_url& url, const external::remote_system& remote,
             std::chrono::days history_kept, runtime::node& node,
             raft::log_store& logs, raft::state_store& tables)
      : node_(node), tables_(tables),
        is_first_start_(is_first_start(logs, tables)),
        database_(product_name(url), opener_of(url, remote, stop_.get_token()),
                  node.facts().partitions),
        requests_(node.time(), node.facts().partitions + 1),
        rounds_({node.figures(), node.time(), logs, tables, database_,
                 requests_, history_kept, stop_.get_token()}) {}
  ~mirror_job() override { stop_.request_stop(); }

  void start(const frontend::job_context& context) override {
    job_.emplace(context,
                 api::job_spec{.name = "sql-mirror",
                               .wakes_on_any_leadership = true,
                               .timing = {.interval = follower_pause,
                                          .retry_min = 2 * round_pause,
                                          .retry_max = retry_pause_max},
                               .state = api::runs_while::running,
                               .integration = jobs::integration::sql_mirror});
    job_->start_blocking(
        [this, &pool = context.pool](frontend::job_round& round) {
          return run(pool, round);
        });
    startup_.emplace(context,
                     api::job_spec{.name = "sql-mirror-startup",
                                   .timing = {.retry_min = 2 * round_pause,
                                              .retry_max = retry_pause_max},
                                   .state = api::runs_while::running});
    startup_->start_blocking(
        [this, &pool = context.pool](frontend::job_round& round) {
          const auto done = open_if_suspended(take_over_with(pool), tables_);
          if (done && !*done)
            round.wake_after(round_pause);
          return done.has_value();
        });
  }

  void stop() override {
    stop_.request_stop();
    startup_.reset();
    job_.reset();
    database_.disconnect();
  }

  void add_warnings(std::vector<common::warning>& to) const override {
    if (const auto now = state(); now == standing::foreign)
      to.push_back({"sql_mirror_foreign", "SQL mirror: " + last_error()});
    else if (now == standing::failing)
      to.push_back({"sql_mirror_failing",
                    "cannot write to the SQL mirror: " + last_error()
                        + ". Fix the database or db.url, and check the result "
                          "with `musterctl database verify`"});
    const auto open = rounds_.open_problems();
    if (open.skipped > 0)
      to.push_back({"sql_mirror_rows_skipped",
                    "the SQL mirror cannot store some records ("
                        + std::to_string(open.skipped)
                        + "). List them with `musterctl database verify`, "
                          "change the values or the tables, and run "
                          "`musterctl database verify --repair`"});
    if (open.conflicts > 0)
      to.push_back(
          {"sql_mirror_conflicts",
           "the SQL mirror has rows of another writer ("
               + std::to_string(open.conflicts)
               + "). List them with `musterctl database verify`. "
                 "Import them with `musterctl migrate --from URL`, or replace "
                 "them with `musterctl database verify --repair`"});
    if (open.is_database_ahead)
      to.push_back({"sql_mirror_ahead", database_ahead_text});
  }

  std::string control(std::string_view operation,
                      std::string_view id) override {
    const auto now = state();
    if (now != standing::suspended)
      add_request(operation, id);
    std::string json;
    common::json_out out(json);
    out.object()
        .member("address", node_.members()->own().address())
        .member("suspended", now == standing::suspended);
    if (now == standing::failing || now == standing::foreign)
      out.member("error", last_error());
    else if (rounds_.open_problems().is_database_ahead)
      out.member("error", database_ahead_text);
    requests_.poll(
        id, [this](std::size_t p) { return rounds_.leads(p); }, out);
    out.end();
    return json;
  }

  std::vector<MetricFamily> Collect() const override {
    common::metric_list out;
    for (const auto now = state(); const auto& [each, name] : standing_names)
      out.gauge("muster_db_state",
                "1 for the current state of the SQL mirror; foreign means that "
                "the database is not this cluster's mirror",
                each == now ? 1 : 0, {{"state", name}});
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
    count("muster_db_rows_repaired_total",
          "Rows that were written again because the database lacked them or "
          "had other values",
          counts.repaired);
    return out.take();
  }

private:
  standing state() const {
    return node_.job_host().is_suspended(jobs::integration::sql_mirror)
                   && !node_.is_kept_closed(runtime::import_source::database)
               ? standing::suspended
               : standing_.load();
  }

  std::string last_error() const {
    const std::scoped_lock lock(error_mutex_);
    return last_error_;
  }

  void add_request(std::string_view operation, std::string_view id) {
    namespace named = admin::database_operation;
    if (operation == named::claim)
      requests_.add(id, std::nullopt);
    else if (operation == named::repair_none)
      requests_.add(id, mirror::repair::none);
    else if (operation == named::repair_safe)
      requests_.add(id, mirror::repair::safe);
    else if (operation == named::repair_all)
      requests_.add(id, mirror::repair::all);
  }

  take_over_dependencies take_over_with(common::io_pool& pool) {
    return {node_, pool, database_, is_first_start_, stop_.get_token()};
  }

  /// Returns false until the database's owner has been silent for long enough.
  result<bool> is_owner_gone(const std::string& claim_id) {
    const auto activity = database_.activity_of_others(cluster_);
    MUSTER_TRY(activity);
    const auto now = node_.time().steady();
    if (watched_.claim_id != claim_id)
      watched_ = {claim_id, *activity, now};
    if (activity->empty())
      return true;
    if (*activity != watched_.activity)
      return fail(errc::failed_precondition,
                  "another cluster is running and uses it as its mirror; stop "
                  "that cluster, or set db.url to an empty database");
    return now - watched_.since >= owner_silence;
  }

  void continue_claim(common::io_pool& pool, const std::string& id) {
    const auto is_gone = is_owner_gone(id);
    if (!is_gone)
      requests_.finish_claim(id, std::unexpected(is_gone.error()));
    else if (*is_gone)
      requests_.finish_claim(id, claim(pool));
  }

  result<void> claim(common::io_pool& pool) {
    const initial_import cluster({node_, pool, stop_.get_token(), "database"});
    auto done =
        database_.adopt(cluster_, [&cluster] { return cluster.catch_up(); });
    if (done)
      spdlog::info("database: claimed by an operator");
    rounds_.reattach();
    return done;
  }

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
      auto id = settle_take_over(take_over_with(pool));
      MUSTER_TRY(id);
      cluster_ = std::move(*id);
      return {};
    }
    if (const auto id = requests_.next_claim())
      continue_claim(pool, *id);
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
    {
      const std::scoped_lock lock(error_mutex_);
      last_error_ = why.message;
    }
    standing_ = why.code == errc::permission_denied ? standing::foreign
                                                    : standing::failing;
  }

  runtime::node& node_;
  raft::state_store& tables_;
  const bool is_first_start_;
  std::stop_source stop_;
  storage::sql::mirror_database database_;
  mirror_requests requests_;
  mirror_rounds rounds_;
  std::string cluster_; ///< empty until the take-over is settled
  std::atomic<standing> standing_{standing::starting};
  runtime::figure errors_;
  /// What a claim first saw of the database's owner.
  struct {
    std::string claim_id, activity;
    steady_time since;
  } watched_;
  std::string last_warning_;
  steady_time warned_at_;
  mutable std::mutex error_mutex_;
  std::string last_error_;
  /// Last, so that they end before what they use.
  std::optional<frontend::job> job_, startup_;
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
      *url, credentials_of(chosen),
      std::chrono::days(chosen.config.retention_days), node, logs, tables);
}

} // namespace muster
