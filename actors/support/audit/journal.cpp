#include "actors/support/audit/journal.hpp"

#include <utility>

#include <spdlog/spdlog.h>

#include "actors/core/audit/text.hpp"

namespace muster::audit {

namespace {

/// How often the thread checks for periodic work.
constexpr std::chrono::seconds journal_interval{1};
constexpr std::chrono::minutes forget_every{10};

indexed_table* if_limited(table* records) {
  auto* indexed = dynamic_cast<indexed_table*>(records);
  return indexed != nullptr && indexed->separates_data_writes() ? indexed
                                                                : nullptr;
}

} // namespace

journal::journal(std::unique_ptr<table> records,
                 std::unique_ptr<line_sink> lines, const journal_limits& limits,
                 const clock& time)
    : limits_(limits), time_(time), table_(std::move(records)),
      limited_table_(if_limited(table_.get())), lines_(std::move(lines)),
      repetitions_(limits.repetitions), thread_([this] { work(); }) {
  // nop
}

void journal::add(pb::AuditRecord record) {
  record.set_time_ms(to_unix_ms(time_.wall()));
  const auto name_bytes = record.resource().size() + record.detail().size();
  std::size_t waiting = 0;
  {
    const std::lock_guard lock(mutex_);
    if (is_stopped_ || waiting_.size() >= limits_.records_max
        || waiting_name_bytes_ >= limits_.name_bytes_max) {
      figures_.lost_full.fetch_add(1, std::memory_order_relaxed);
      return;
    }
    waiting_name_bytes_ += name_bytes;
    waiting_.push_back(std::move(record));
    waiting = waiting_.size();
  }
  // The first one wakes the thread, which then waits for more.
  if (waiting == 1 || waiting == limits_.records_max / 2)
    changed_.notify_one();
}

void journal::read(reader then) {
  result<table*> refused = fail(errc::unavailable, "this node is stopping");
  {
    const std::lock_guard lock(mutex_);
    if (!is_stopped_ && readers_.size() < limits_.readers_max) {
      readers_.push_back(std::move(then));
      changed_.notify_one();
      return;
    }
    if (!is_stopped_)
      refused = fail(errc::resource_exhausted,
                     "too many audit log queries in progress; retry later");
  }
  then(std::move(refused));
}

void journal::stop() {
  {
    const std::lock_guard lock(mutex_);
    is_stopped_ = true;
  }
  changed_.notify_one();
  if (thread_.joinable())
    thread_.join();
}

void journal::wait(std::unique_lock<std::mutex>& lock) {
  const auto is_urgent = [this] { return is_stopped_ || !readers_.empty(); };
  const auto is_wanted = [&] { return is_urgent() || !waiting_.empty(); };
  if (!is_trimmed_)
    changed_.wait_for(lock, limits_.gather, is_wanted);
  else if (is_synced_ && repetitions_.empty())
    changed_.wait_for(lock, forget_every, is_wanted);
  else
    changed_.wait_for(lock, journal_interval, is_wanted);
  if (!waiting_.empty())
    changed_.wait_for(lock, limits_.gather, [&] {
      return is_urgent() || waiting_.size() >= limits_.records_max / 2;
    });
}

void journal::work() {
  group records;
  for (bool is_last = false; !is_last;) {
    reader next;
    {
      std::unique_lock lock(mutex_);
      wait(lock);
      records.swap(waiting_);
      waiting_name_bytes_ = 0;
      if (!readers_.empty()) {
        next = std::move(readers_.front());
        readers_.pop_front();
      }
      is_last = is_stopped_ && readers_.empty();
    }
    write(records, is_last);
    records.clear();
    maintain_table(is_last);
    if (next)
      next(table_
               ? result<table*>(table_.get())
               : fail(errc::failed_precondition,
                      "the audit log has no searchable records on this node"));
  }
}

void journal::write(group& records, bool is_last) {
  const auto now = time_.steady();
  std::erase_if(records, [&](const pb::AuditRecord& one) {
    return !repetitions_.is_new(one, now);
  });
  for (auto& one : is_last ? repetitions_.take_all() : repetitions_.take(now))
    records.push_back(std::move(one));
  log_lost_records(now);
  if (records.empty())
    return;
  if (table_)
    put(to_table_, records.size(), [&] { return table_->add(records); });
  if (lines_) {
    text_.clear();
    for (const auto& one : records)
      append_line(text_, one);
    put(to_file_, records.size(), [&] { return lines_->write(text_); });
  }
  figures_.records.fetch_add(records.size(), std::memory_order_relaxed);
  is_synced_ = table_ == nullptr;
}

void journal::lose(outlet& from, std::size_t records) {
  from.lost.fetch_add(records, std::memory_order_relaxed);
  from.lost_now += records;
}

template <class Write>
void journal::put(outlet& to, std::size_t records, Write&& write) {
  const auto now = time_.steady();
  if (to.is_broken && now < to.retry_at) {
    lose(to, records);
    return;
  }
  const result<void> done = write();
  if (done) {
    // A sync or a deletion also succeeds on a disk that is too full for
    // records.
    if (records > 0 && std::exchange(to.is_broken, false))
      spdlog::warn(
          "audit log: writing to the {} works again; {} records were lost",
          to.name, std::exchange(to.lost_now, 0U));
    return;
  }
  if (!std::exchange(to.is_broken, true))
    spdlog::error(
        "audit log: cannot write to the {}, so records are being lost: {}",
        to.name, done.error().message);
  lose(to, records);
  to.retry_at = now + limits_.retry_after;
}

void journal::maintain_table(bool is_last) {
  const auto now = time_.steady();
  if (!table_ || (to_table_.is_broken && now < to_table_.retry_at))
    return;
  if (now >= forget_at_
      && (!limits_.is_time_confirmed || limits_.is_time_confirmed())) {
    forget_at_ = now + forget_every;
    put(to_table_, 0,
        [&] { return table_->forget_before(time_.wall() - limits_.kept); });
  }
  if (limited_table_ != nullptr)
    put(to_table_, 0, [&] { return trim_table(); });
  if (!is_synced_ && (is_last || now >= sync_at_)) {
    sync_at_ = now + limits_.sync_every;
    is_synced_ = true;
    put(to_table_, 0, [&] { return table_->sync(); });
  }
}

result<void> journal::trim_table() {
  const auto step = limited_table_->trim();
  MUSTER_TRY(step);
  figures_.evicted_data_writes += step->deleted_data_writes;
  figures_.evicted_administrative += step->deleted_administrative;
  is_trimmed_ = step->is_finished;
  return {};
}

void journal::log_lost_records(steady_time now) {
  const auto lost = figures_.lost_full.load(std::memory_order_relaxed);
  if (lost == lost_reported_ || now < log_losses_at_)
    return;
  log_losses_at_ = now + journal_interval;
  spdlog::error("audit log: dropped {} records because they arrived faster "
                "than they could be written",
                lost - std::exchange(lost_reported_, lost));
}

} // namespace muster::audit
