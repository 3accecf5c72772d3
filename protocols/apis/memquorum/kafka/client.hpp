#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/kafka/record.hpp"
#include "protocols/base/async/batch_queue.hpp"

struct rd_kafka_s;
struct rd_kafka_queue_s;
struct rd_kafka_topic_s;
struct rd_kafka_op_s;

/// Wraps librdkafka for the Kafka input of MemQuorum, a key-value and stream
/// API. It blocks, so it needs its own thread.
namespace muster::memquorum::kafka {

using muster::kafka::record;

using properties = std::map<std::string, std::string>;
/// An offset for each partition.
using offsets = std::map<std::int32_t, std::int64_t>;

/// Parses a `.properties` file's text. Errors name the line, but no secret.
result<properties> checked_properties(std::string_view text);

/// Warns of each known bug of this librdkafka that can affect the node.
void warn_about_limitations(const properties& input);

/// A warning log that is limited to a few lines per minute. The Kafka thread
/// writes it; `post`, `silence` and `count` may be called on any thread.
class warning_log {
public:
  void add(std::string_view subject);
  /// Has its own limit, so that a flood of other warnings cannot hide it.
  void add_important(std::string_view subject);
  /// Queues a warning from one of librdkafka's threads until the next `flush`.
  void post(std::string subject);
  void flush();
  /// Stops logging permanently, because the log is about to be destroyed.
  void silence() noexcept { is_silent_ = true; }
  /// The last ordinary warning, even if it was not logged.
  const std::string& latest() const noexcept { return latest_; }
  std::uint64_t count() const noexcept { return count_; }

private:
  /// The lines that were logged in the current minute.
  struct log_limit {
    std::chrono::steady_clock::time_point since;
    std::vector<std::string> lines;
  };

  void log(std::string_view subject, log_limit& limit);

  std::atomic<std::uint64_t> count_{0};
  std::atomic<bool> is_silent_{false};
  common::batch_queue<std::string> posted_{256};
  log_limit ordinary_, important_;
  std::string latest_;
};

/// A member of the consumer group, which leaves it on destruction. The Kafka
/// thread owns and uses it.
class consumer {
public:
  struct polled_events {
    std::vector<record> records;
    /// After a rebalance, this member's new partitions. The caller must call
    /// `assign` after processing the records.
    std::optional<std::vector<std::int32_t>> share;
    bool commit_failed = false;
    bool is_broken = false; ///< a fatal error
  };

  static result<std::unique_ptr<consumer>>
  join(const properties& input, const std::string& topic,
       std::shared_ptr<warning_log> warning_sink);
  ~consumer();

  /// Waits only for the first event, and returns a limited batch.
  polled_events poll(milliseconds wait);
  result<void> assign(const offsets& from);
  result<void> rewind(std::int32_t partition);
  /// Does not wait for the broker's response.
  void commit(const offsets& next);
  /// Returns the offset after the partition's last record, as last reported.
  std::optional<std::int64_t> end_of(std::int32_t partition) const;
  /// Returns `next`, moved past the transaction markers and aborted records
  /// that follow it. They have offsets, but `poll` never returns them.
  std::int64_t skip_markers(std::int32_t partition, std::int64_t next) const;

private:
  consumer(rd_kafka_s* handle, std::string topic,
           std::shared_ptr<warning_log> warning_sink);
  void handle_event(rd_kafka_op_s* event, polled_events& into);

  rd_kafka_s* const handle_;
  rd_kafka_queue_s* const queue_;
  const std::string topic_;
  const std::shared_ptr<warning_log> warning_sink_;
  offsets polled_; ///< offsets of the last records that `poll` returned
  bool is_revoked_ = false; ///< whether the last `share` was a revocation
};

/// Fetches single records outside the consumer group. The Kafka thread owns and
/// uses it.
class prober {
public:
  static result<std::unique_ptr<prober>> open(const properties& input,
                                              const std::string& topic);
  ~prober();

  /// Whether the partition differs from the one that had a record with `mark`
  /// at `offset`. False if retention or compaction removed the record.
  result<bool> is_partition_replaced(std::int32_t partition,
                                     std::int64_t offset, std::uint64_t mark,
                                     const std::stop_token& stop);
  /// Succeeds if a broker has the topic and lets this client see it.
  result<void> check_topic();
  /// Discards librdkafka's events, because the consumer reports the same ones.
  void discard_events();

private:
  prober(rd_kafka_s* handle, rd_kafka_topic_s* topic)
      : handle_(handle), topic_(topic) {}
  result<bool> is_marker(std::int32_t partition, std::int64_t offset,
                         const std::stop_token& stop);

  rd_kafka_s* const handle_;
  rd_kafka_topic_s* const topic_;
};

} // namespace muster::memquorum::kafka
