#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "actors/core/audit/indexed_table.hpp"
#include "actors/core/audit/repetitions.hpp"
#include "actors/core/base/clock.hpp"

namespace muster::audit {

struct journal_limits {
  /// The most queued records: enough for a disk stall of a few seconds at full
  /// load.
  std::size_t records_max = 65'536;
  /// The most queued text, because a bulk change has a long list of names.
  std::size_t name_bytes_max = 64U << 20U;
  /// The most waiting readers.
  std::size_t readers_max = 16;
  /// How long the first record of a batch waits for more.
  milliseconds gather{100};
  /// Limits what a power failure can lose.
  milliseconds sync_every{1'000};
  /// How long a destination is skipped after an error.
  milliseconds retry_after{5'000};
  /// Older records are deleted.
  std::chrono::days kept{90};
  repetition_limits repetitions = {};
  /// If it is set, nothing is deleted while it returns false.
  std::function<bool()> is_time_confirmed = {};
};

/// Counters of written and lost records. They can be read on any thread.
struct journal_counters {
  std::atomic<std::uint64_t> records{0}; ///< written
  std::atomic<std::uint64_t> lost_full{0};
  std::atomic<std::uint64_t> lost_table{0};
  std::atomic<std::uint64_t> lost_file{0};
  /// Records that the size limit deleted from the table.
  std::atomic<std::uint64_t> evicted_data_writes{0};
  std::atomic<std::uint64_t> evicted_administrative{0};
};

/// Writes the audit log to a table and a file on its own thread, and accepts
/// records from any thread. An error in one destination leaves the other alone.
///
/// Adding a record never blocks. Records that do not fit into the queue are
/// dropped, counted and reported in the log. A killed process loses the records
/// that were not written yet, about 100 ms of them.
class journal final : public recorder {
public:
  /// `records` or `lines` may be null. `time` must outlive the journal.
  journal(std::unique_ptr<table> records, std::unique_ptr<line_sink> lines,
          const journal_limits& limits = {},
          const clock& time = system_clock());
  ~journal() override { stop(); }
  journal(const journal&) = delete;
  journal& operator=(const journal&) = delete;

  void add(pb::AuditRecord record) override;
  void read(reader then) override;

  const journal_counters& figures() const noexcept { return figures_; }

  /// Writes all queued records and joins the thread. Must not be called from a
  /// reader.
  void stop();

private:
  /// One of the two destinations.
  struct outlet {
    std::string_view name;
    std::atomic<std::uint64_t>& lost;
    bool is_broken = false;
    steady_time retry_at{};     ///< only while broken
    std::uint64_t lost_now = 0; ///< records lost since it broke
  };
  using group = std::vector<pb::AuditRecord>;

  void work();
  /// Waits until there is work for the thread. The lock must be held.
  void wait(std::unique_lock<std::mutex>& lock);
  void write(group& records, bool is_last);
  static void lose(outlet& from, std::size_t records);
  template <class Write>
  void put(outlet& to, std::size_t records, Write&& write);
  void maintain_table(bool is_last);
  result<void> trim_table();
  void log_lost_records(steady_time now);

  const journal_limits limits_;
  const clock& time_;
  journal_counters figures_;

  std::mutex mutex_;
  std::condition_variable changed_;
  group waiting_;
  std::size_t waiting_name_bytes_ = 0;
  std::deque<reader> readers_;
  bool is_stopped_ = false;

  // Only the journal's thread uses these.
  const std::unique_ptr<table> table_;
  indexed_table* const limited_table_; ///< `table_`, if it has a size limit
  const std::unique_ptr<line_sink> lines_;
  outlet to_table_{"table", figures_.lost_table};
  outlet to_file_{"file", figures_.lost_file};
  repetitions repetitions_;
  std::string text_;
  bool is_synced_ = true;
  /// Whether the size limit needs no more steps.
  bool is_trimmed_ = limited_table_ == nullptr;
  steady_time sync_at_{};
  steady_time forget_at_{};
  std::uint64_t lost_reported_ = 0; ///< queue overflows already logged
  steady_time log_losses_at_{};
  std::thread thread_;
};

} // namespace muster::audit
