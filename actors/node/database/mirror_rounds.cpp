#include "actors/node/database/mirror_rounds.hpp"

#include <spdlog/spdlog.h>

#include "actors/trace/commands.hpp"
#include "actors/trace/span.hpp"

namespace muster {

namespace {

/// Lets an idle mirror also notice a database that is down or was rolled back.
constexpr milliseconds attach_every{5'000};
constexpr std::size_t log_bytes_at_once = 4U << 20U;
constexpr std::size_t spans_max = 2'000;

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

mirror_rounds::mirror_rounds(parts with)
    : with_(std::move(with)), partitions_(with_.figures.partitions.size()) {
  for (auto& each : partitions_)
    each.current_at = with_.time.steady();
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
  if (std::exchange(partitions_[p].cursor, cursor) != cursor)
    partitions_[p].covered.set(cursor.value);
}

mirror_rounds::news mirror_rounds::read_log(std::size_t p, log_index to) const {
  log_index at{partitions_[p].covered.get()};
  news out{{partition_id{p}, at}};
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

result<void> mirror_rounds::write(const std::string& cluster, std::size_t p) {
  const auto cursor = with_.database.lock(cluster, partition_id{p});
  if (!cursor)
    return std::unexpected(cursor.error());
  see_cursor(p, *cursor);
  // Export only now: it pins old rows, so it must not wait for a connection or
  // a lock.
  const auto began = with_.time.steady();
  const auto view = with_.tables.export_group(partition_id{p});
  if (!view)
    return std::unexpected(view.error());
  // Another leader may be further ahead. Then there is nothing to write.
  const auto position = std::max((*view)->position().index, *cursor);
  const auto found = read_log(p, position);
  auto spans = begin_spans(found.traces, p, with_.database.product());
  const auto skipped = with_.database.commit(
      found.work, exported_tables(**view, with_.stop), position,
      to_unix_ms(std::max<wall_time>(with_.time.wall() - with_.history_kept,
                                     wall_time{})));
  if (!skipped) {
    for (auto& each : spans)
      each.fail(to_string(skipped.error().code));
    return std::unexpected(skipped.error());
  }
  if (skipped->count > 0)
    spdlog::warn(
        "database: skipped {} rows that it cannot store; the first is {}",
        skipped->count, skipped->first);
  counts_.skipped.add(skipped->count);
  counts_.reconciliations.add(found.is_log_cut ? 1 : 0);
  counts_.transactions.add();
  see_cursor(p, position);
  partitions_[p].current_at = began;
  return {};
}

result<void> mirror_rounds::run(const std::string& cluster) {
  const auto now = with_.time.steady();
  pass_over_unmirrored();
  for (std::size_t p = 0; p < partitions_.size(); ++p)
    if (!is_behind(p))
      partitions_[p].current_at = now;
  if (!attached_at_ || now - *attached_at_ >= attach_every) {
    const auto cursors = with_.database.attach(cluster);
    if (!cursors)
      return std::unexpected(cursors.error());
    attached_at_ = now;
    for (std::size_t p = 0; p < partitions_.size(); ++p)
      see_cursor(p, (*cursors)[p]);
  }
  // Go round-robin, so that a partition that always fails cannot block the
  // others.
  for (std::size_t left = partitions_.size(); left > 0; --left) {
    const auto p = turn_++ % partitions_.size();
    if (!is_behind(p) || (p == 0 && partitions_[0].current_at.load() >= now))
      continue;
    if (auto done = write(cluster, p); !done) {
      with_.database.disconnect();
      attached_at_.reset();
      return done;
    }
  }
  return {};
}

} // namespace muster
