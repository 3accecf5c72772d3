#include "actors/node/database/config_seed.hpp"

#include <string>
#include <string_view>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/core/base/text.hpp"
#include "actors/node/database/seed_directory.hpp"
#include "actors/runtime/node/node.hpp"
#include "storage/rocksdb/engine.hpp"

namespace muster {

namespace {

/// A file in the data directory. It lets an interrupted first start still count
/// as the first.
constexpr const char* seed_note = "SEED";
constexpr std::string_view seed_pending = "pending";

/// The time of the import in milliseconds, or "skip". All nodes give this time
/// to the configs, so that a repeated import is older than any user's change.
constexpr const char* seed_decision_marker = "seed.decision";
constexpr const char* seed_done_marker = "seed.done";

constexpr milliseconds seed_poll_interval{20};
constexpr milliseconds seed_retry_interval{1'000};

} // namespace

result<std::unique_ptr<config_seed>>
config_seed::prepare(const settings& s, runtime::node& node,
                     storage::engine& stores) {
  if (s.config.seed_dir.empty())
    return nullptr;
  const auto& directory = stores.directory();
  const auto note = directory.load_note(seed_note);
  MUSTER_TRY(note);
  if (*note ? **note != seed_pending
            : !is_first_start(stores.logs(), stores.tables())) {
    spdlog::info("config.seed-dir: ignored, because this is not the first "
                 "start");
    return nullptr;
  }
  auto records = read_seed_directory(
      s, [](const std::string& text) { spdlog::warn("{}", text); });
  MUSTER_TRY(records);
  if (records->empty())
    return nullptr;
  MUSTER_TRY(directory.store_note(seed_note, seed_pending));
  node.keep_closed(true, runtime::import_source::seed);
  return std::make_unique<config_seed>(std::move(*records), node, directory);
}

config_seed::config_seed(std::vector<imports::record> records,
                         runtime::node& node,
                         const storage::data_dir& directory)
    : records_(std::move(records)), node_(node), directory_(directory) {}

void config_seed::start(frontend::job_context context) {
  job_.emplace(context,
               api::job_spec{.name = "config-seed",
                             .timing = {.retry_min = seed_retry_interval,
                                        .retry_max = seed_retry_interval},
                             .state = api::runs_while::running});
  job_->start_blocking(
      [this, &pool = context.pool](frontend::job_round& round) {
        return is_done_ || run(pool, round);
      });
}

void config_seed::stop() {
  job_.reset();
}

bool config_seed::run(common::io_pool& pool, frontend::job_round& round) {
  const auto done = step(initial_import(
      {node_, pool, round.stop_token(), "config.seed-dir", seed_done_marker}));
  if (done && *done) {
    open_node();
  } else if (done) {
    round.wake_after(seed_poll_interval);
  } else if (!round.is_superseded() && done.error().message != last_warning_) {
    last_warning_ = done.error().message;
    spdlog::warn("config.seed-dir: the import will be retried: {}",
                 last_warning_);
  }
  return done.has_value();
}

void config_seed::open_node() {
  is_done_ = true;
  records_ = std::vector<imports::record>();
  // Without the note, the next start finds the outcome in the markers.
  if (const auto done = directory_.store_note(seed_note, "done"); !done)
    spdlog::warn("config.seed-dir: {}", done.error().message);
  node_.keep_closed(false, runtime::import_source::seed);
}

result<bool> config_seed::step(initial_import cluster) {
  // The database goes first, because it is only imported into an empty cluster.
  if (!node_.wait_serving(seed_poll_interval)
      || node_.is_kept_closed(runtime::import_source::database))
    return false;
  const auto decision = cluster.marker(seed_decision_marker);
  if (decision.empty() && node_.is_founder()) {
    MUSTER_TRY(decide(cluster));
    return false;
  }
  const auto time_ms = parse_number<std::uint64_t>(decision);
  if (!time_ms) {
    spdlog::info("config.seed-dir: ignored, because the cluster is not new");
    return true;
  }
  if (cluster.marker(seed_done_marker).empty())
    if (const auto done = import_all(cluster, *time_ms);
        !done && done.error().code != errc::aborted)
      return std::unexpected(done.error());
  // The marker can arrive before the last configs of other partitions.
  MUSTER_TRY(cluster.catch_up());
  return true;
}

result<void> config_seed::decide(const initial_import& cluster) const {
  const auto now = to_unix_ms(node_.time().wall());
  const auto has_configs = cluster.has_configs();
  MUSTER_TRY(has_configs);
  return cluster.set_marker(seed_decision_marker,
                            *has_configs ? "skip" : std::to_string(now));
}

result<void> config_seed::import_all(initial_import& cluster,
                                     std::uint64_t time_ms) const {
  for (auto record : records_) {
    if (record.has_space()) {
      record.mutable_space()->set_create_time_ms(time_ms);
    } else {
      record.mutable_config()->set_create_time_ms(time_ms);
      record.mutable_config()->set_modify_time_ms(time_ms);
    }
    MUSTER_TRY(cluster.add(std::move(record)));
  }
  MUSTER_TRY(cluster.finish());
  return cluster.set_marker(seed_done_marker, "done");
}

} // namespace muster
