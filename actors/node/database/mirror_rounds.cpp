#include "actors/node/database/mirror_rounds.hpp"

#include <algorithm>

#include <spdlog/spdlog.h>

#include "actors/support/trace/commands.hpp"
#include "actors/support/trace/span.hpp"

namespace muster {

namespace {

/// Lets an idle mirror also notice a database that is down or was rolled back.
constexpr milliseconds attach_every{5'000};
constexpr std::size_t log_bytes_at_once = 4U << 20U;
constexpr std::size_t spans_max = 2'000;
/// Periodic comparisons pause at least this long, and long enough to take no
/// more than a twentieth of the time.
constexpr milliseconds comparison_pause_min{10'000};
constexpr int comparison_pause_factor = 20;
/// How long a round goes on with an operator's comparison.
constexpr milliseconds requested_work_per_round{500};
/// A new leader can be behind its predecessor's cursor for a moment.
constexpr milliseconds database_ahead_after{10'000};

/// Reads the tables through an export, because only an export reports its log
/// position.
class exported_tables final : public state_reader {
public:
  exported_tables(raft::state_store::exporter& rows, std::stop_token stop)
      : rows_(rows), stop_(std::move(stop)) {}

  std::optional<std::string> get(table_id table,
                                 std::string_view key) const override {
    std::optional<std::string> out;
    scan(table, key, [&](std::string_view found, std::string_view value) {
      if (found == key)
        out = value;
      return false;
    });
    return out;
  }

  void scan(table_id table, std::string_view from,
            const visitor& visit) const override {
    // An export starts after the given key, so use one just before `from`. No
    // key is empty.
    const std::string before(from.substr(0, from.size() - 1));
    storage::sql::must(
        rows_.read({table, before}, [&](table_id in, std::string_view key,
                                        std::string_view value) {
          if (stop_.stop_requested())
            throw state_error{{errc::cancelled, "the node is stopping"}};
          return in == table && (key < from || visit(key, value));
        }));
  }

private:
  raft::state_store::exporter& rows_;
  std::stop_token stop_;
};

std::vector<trace::span> begin_spans(const std::vector<trace_context>& traces,
                                     std::uint64_t partition,
                                     const char* product) {
  std::vector<trace::span> spans;
  spans.reserve(traces.size());
  for (const auto& parent : traces)
    spans.emplace_back(parent, "sql write", trace::kind::client)
        .set("db.system", product)
        .set("db.system.name", product)
        .set("db.operation.name", "BATCH")
        .set("muster.partition", partition);
  return spans;
}

} // namespace

mirror_rounds::mirror_rounds(dependencies with)
    : with_(std::move(with)), partitions_(with_.figures.partitions.size()) {
  for (auto& each : partitions_)
    each.current_at = with_.time.steady();
}

bool mirror_rounds::leads(std::size_t p) const {
  return with_.figures.partitions[p].leads.get() != 0;
}

mirror_rounds::problems mirror_rounds::open_problems() const {
  problems out;
  for (std::size_t p = 0; p < partitions_.size(); ++p)
    if (leads(p)) {
      out.skipped += partitions_[p].skipped.get();
      out.conflicts += partitions_[p].conflicts.get();
      out.is_database_ahead |= partitions_[p].is_database_ahead.load();
    }
  return out;
}

bool mirror_rounds::is_behind(std::size_t p) const {
  const auto& here = with_.figures.partitions[p];
  return here.leads.get() != 0
         && here.applied.get() > partitions_[p].covered.get();
}

milliseconds mirror_rounds::lag() const {
  milliseconds most{0};
  for (std::size_t p = 0; p < partitions_.size(); ++p)
    if (is_behind(p))
      most = std::max(most,
                      with_.time.steady() - partitions_[p].current_at.load());
  return most;
}

void mirror_rounds::see_cursor(std::size_t p, log_index cursor) {
  auto& here = partitions_[p];
  if (std::exchange(here.cursor, cursor) == cursor)
    return;
  // Another node has written, or the database was restored.
  here.covered.set(cursor.value);
  here.comparing = {};
  here.compare_at = {};
  here.compared_for = {};
}

mirror_rounds::round_report mirror_rounds::read_log(std::size_t p,
                                                    log_index to) const {
  log_index at{partitions_[p].covered.get()};
  round_report out{{partition_id{p}, at}};
  while (at < to) {
    const auto entries = with_.logs.read(partition_id{p}, at.next(), to.next(),
                                         log_bytes_at_once);
    if (!entries || entries->empty() || with_.stop.stop_requested()) {
      out.work.widen();
      out.is_log_cut = true;
      break;
    }
    for (const auto& each : *entries) {
      pb::Command command;
      if (each.kind != raft::entry_kind::command
          || !command.ParseFromString(*each.payload)
          || !out.work.note(command, each.index))
        continue;
      if (const auto parent = trace::context_of(command);
          parent.is_sampled() && out.traces.size() < spans_max)
        out.traces.push_back(parent);
    }
    at = entries->back().index;
  }
  return out;
}

/// Most writes to partition 0 concern services and the catalog, which are
/// not mirrored.
void mirror_rounds::pass_over_unmirrored() {
  const auto now = with_.time.steady();
  const log_index applied{with_.figures.partitions[0].applied.get()};
  auto& first = partitions_[0];
  if (is_behind(0) && applied.value > first.covered.get()) {
    if (!read_log(0, applied).work.is_empty())
      return;
    first.covered.set(applied.value);
  }
  // This leaves later entries to the next round, which looks at them first.
  first.current_at = now;
}

void mirror_rounds::report(const storage::sql::findings& found) {
  const auto log = [](const storage::sql::findings::list& all,
                      const char* what) {
    if (all.count == 0)
      return;
    const auto& first = all.examples.front();
    spdlog::warn("database: {}: {}; the first is {} {}: {}", what, all.count,
                 first.kind, first.name, first.problem);
  };
  log(found.skipped, "skipped rows that it cannot store");
  log(found.conflicts, "kept rows of another writer (run `musterctl database "
                       "verify`)");
  log(found.repaired, "repaired rows that differed from the cluster");
  counts_.skipped.add(found.skipped.count);
  counts_.repaired.add(found.repaired.count);
}

result<void> mirror_rounds::count_pending() {
  const auto counts = with_.database.count_pending();
  MUSTER_TRY(counts);
  for (std::size_t p = 0; p < partitions_.size(); ++p) {
    partitions_[p].skipped.set((*counts)[p].skipped);
    partitions_[p].conflicts.set((*counts)[p].conflicts);
  }
  return {};
}

result<void> mirror_rounds::write(const std::string& cluster, std::size_t p,
                                  storage::sql::comparison* step) {
  const auto cursor = with_.database.lock(cluster, partition_id{p});
  MUSTER_TRY(cursor);
  see_cursor(p, *cursor);
  // Export only now: it pins old rows, so it must not wait for a connection or
  // a lock.
  const auto began = with_.time.steady();
  const auto view = with_.tables.export_group(partition_id{p});
  MUSTER_TRY(view);
  // Another leader may be further ahead. Then there is nothing to write.
  const auto position = std::max((*view)->position().index, *cursor);
  // A comparison needs tables that are at least as new as the database.
  if (position != (*view)->position().index)
    step = nullptr;
  const auto found = read_log(p, position);
  auto spans = begin_spans(found.traces, p, with_.database.product());
  const auto written = with_.database.commit(
      found.work, exported_tables(**view, with_.stop), position,
      to_unix_ms(std::max<wall_time>(with_.time.wall() - with_.history_kept,
                                     wall_time{})),
      step);
  if (!written) {
    for (auto& each : spans)
      each.fail(to_string(written.error().code));
    return std::unexpected(written.error());
  }
  report(*written);
  counts_.reconciliations.add(found.is_log_cut ? 1 : 0);
  counts_.transactions.add(step == nullptr || !found.work.is_empty() ? 1 : 0);
  partitions_[p].cursor = written->cursor;
  partitions_[p].covered.set(position.value);
  partitions_[p].current_at = began;
  // A new leader compares first, and its counts may be those of the last one.
  if (written->pending_changed || (step != nullptr && step->is_done))
    return count_pending();
  return {};
}

bool mirror_rounds::can_compare(std::size_t p) const {
  return leads(p)
         && with_.figures.partitions[p].applied.get()
                >= partitions_[p].cursor.value;
}

void mirror_rounds::watch_cursor(std::size_t p, steady_time now) {
  auto& here = partitions_[p];
  if (!leads(p) || can_compare(p))
    here.ahead_since.reset();
  else if (!here.ahead_since)
    here.ahead_since = now;
  here.is_database_ahead =
      here.ahead_since && now - *here.ahead_since > database_ahead_after;
}

result<void> mirror_rounds::compare_requested(const std::string& cluster) {
  const auto until = with_.time.steady() + requested_work_per_round;
  while (with_.time.steady() < until) {
    auto step = with_.requests.next_step(
        [this](std::size_t p) { return can_compare(p); });
    if (!step)
      break;
    MUSTER_TRY(write(cluster, step->partition, &step->progress));
    with_.requests.finish_step(std::move(*step));
  }
  return {};
}

/// Notices restored dumps and other writers, and retries skipped records.
result<void> mirror_rounds::compare_periodically(const std::string& cluster) {
  const auto began = with_.time.steady();
  for (std::size_t p = 0; p < partitions_.size(); ++p) {
    auto& here = partitions_[p];
    if (!can_compare(p) || began < here.compare_at)
      continue;
    if (auto done = write(cluster, p, &here.comparing); !done) {
      here.comparing = {};
      return done;
    }
    const auto now = with_.time.steady();
    here.compared_for += std::chrono::ceil<milliseconds>(now - began);
    if (here.comparing.is_done) {
      here.compare_at =
          now
          + std::max(comparison_pause_min,
                     milliseconds(here.compared_for * comparison_pause_factor
                                  * std::ssize(partitions_)));
      here.comparing = {};
      here.compared_for = {};
    }
    break; // one step for each round, so that changes do not wait
  }
  return {};
}

void mirror_rounds::reattach() {
  attached_at_.reset();
  for (auto& each : partitions_)
    each.compare_at = {};
}

result<void> mirror_rounds::attach(const std::string& cluster) {
  const auto now = with_.time.steady();
  if (attached_at_ && now - *attached_at_ < attach_every)
    return {};
  const auto cursors = with_.database.attach(cluster);
  MUSTER_TRY(cursors);
  attached_at_ = now;
  for (std::size_t p = 0; p < partitions_.size(); ++p)
    see_cursor(p, (*cursors)[p]);
  if (leads(0))
    MUSTER_TRY(with_.database.send_heartbeat());
  return count_pending();
}

result<void> mirror_rounds::write_changes(const std::string& cluster,
                                          steady_time began) {
  // Go round-robin, so that a partition that always fails cannot block the
  // others.
  for (std::size_t left = partitions_.size(); left > 0; --left) {
    const auto p = turn_++ % partitions_.size();
    watch_cursor(p, began);
    if (!is_behind(p) || (p == 0 && partitions_[0].current_at.load() >= began))
      continue;
    MUSTER_TRY(write(cluster, p));
  }
  return {};
}

result<void> mirror_rounds::run(const std::string& cluster) {
  const auto now = with_.time.steady();
  pass_over_unmirrored();
  for (std::size_t p = 0; p < partitions_.size(); ++p)
    if (!is_behind(p))
      partitions_[p].current_at = now;
  auto done = attach(cluster);
  if (done)
    done = write_changes(cluster, now);
  if (done)
    done = compare_requested(cluster);
  if (done)
    done = compare_periodically(cluster);
  if (!done) {
    with_.database.disconnect();
    reattach();
  }
  return done;
}

} // namespace muster
