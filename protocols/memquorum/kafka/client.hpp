#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "protocols/memquorum/kafka/record.hpp"

struct rd_kafka_s;
struct rd_kafka_queue_s;
struct rd_kafka_topic_s;
struct rd_kafka_op_s;

/// All that speaks to librdkafka. It blocks: for a thread of its own.
namespace muster::memquorum::kafka {

using properties = std::map<std::string, std::string>;
/// An offset for each partition.
using offsets = std::map<std::int32_t, std::int64_t>;

/// Those of the text of a `.properties` file. Errors name the line, and no
/// secret.
result<properties> checked_properties(std::string_view text);

/// Logs a warning for each property that this librdkafka cannot honor.
void warn_about_limitations(const properties& given);

/// Writes to the log, but not more than a few lines a minute. Any thread.
class complaints {
public:
  void add(std::string_view what);
  /// For good: the log is about to go.
  void silence();
  std::uint64_t count() const noexcept { return count_; }

private:
  std::atomic<std::uint64_t> count_{0};
  std::mutex mutex_;
  std::chrono::steady_clock::time_point since_{};
  int lines_ = 0;
  std::string last_;
  bool is_silent_ = false;
};

/// A member of the consumer group. Leaves it when it is destroyed.
class consumer {
public:
  struct news {
    std::vector<record> records;
    /// The group was divided anew: these partitions are this member's from now
    /// on. To be answered by `assign`, after the records.
    std::optional<std::vector<std::int32_t>> share;
    bool commit_failed = false;
    bool is_broken = false; ///< for good
  };

  static result<std::unique_ptr<consumer>>
  join(const properties& given, const std::string& topic,
       std::shared_ptr<complaints> told);
  ~consumer();

  /// Waits for the first thing only, and takes a bounded amount.
  news poll(milliseconds wait);
  result<void> assign(const offsets& from);
  result<void> rewind(std::int32_t partition);
  /// Does not wait for the answer.
  void commit(const offsets& next);
  /// Behind its last record, as last heard.
  std::optional<std::int64_t> end_of(std::int32_t partition) const;
  /// `next`, moved past the transaction markers and aborted records that follow
  /// it. They have offsets, but `poll` never returns them.
  std::int64_t skip_markers(std::int32_t partition, std::int64_t next) const;

private:
  consumer(rd_kafka_s* handle, std::string topic,
           std::shared_ptr<complaints> told);
  void hear(rd_kafka_op_s* event, news& into);

  rd_kafka_s* const handle_;
  rd_kafka_queue_s* const queue_;
  const std::string topic_;
  const std::shared_ptr<complaints> told_;
  offsets polled_;          ///< of the last record that `poll` returned
  bool is_revoked_ = false; ///< what the last `share` was
};

/// Looks at single records, outside of the group.
class prober {
public:
  static result<std::unique_ptr<prober>> open(const properties& given,
                                              const std::string& topic);
  ~prober();

  /// Whether the partition is not the one that had a record with this mark at
  /// this offset. No, if retention or compaction have taken what was there.
  result<bool> is_another(std::int32_t partition, std::int64_t offset,
                          std::uint64_t mark, const std::stop_token& stop);
  /// Drops what librdkafka has to say: the consumer says the same.
  void tidy();

private:
  prober(rd_kafka_s* handle, rd_kafka_topic_s* topic)
      : handle_(handle), topic_(topic) {}
  result<bool> is_marker(std::int32_t partition, std::int64_t offset,
                         const std::stop_token& stop);

  rd_kafka_s* const handle_;
  rd_kafka_topic_s* const topic_;
};

} // namespace muster::memquorum::kafka
