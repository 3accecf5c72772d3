#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/clock.hpp"
#include "storage/sql/mirror_database.hpp"

namespace muster {

namespace common {
class json_out;
} // namespace common

/// Operators' requests to compare, repair or claim the SQL database that Muster
/// copies its data to. Any thread adds a request and polls it by its ID; the
/// SQL writer's thread does the work. A request that nobody polls is dropped.
class mirror_requests {
public:
  using partition_filter = std::function<bool(std::size_t)>;
  struct comparison_step {
    std::string id;
    std::size_t partition = 0;
    storage::sql::comparison progress;
  };

  mirror_requests(const clock& time, std::size_t partitions)
      : time_(time), partitions_(partitions) {}

  /// Compares the partitions that this node leads, or without `allowed` claims
  /// the database. Does nothing if the ID is in use.
  void add(std::string_view id, std::optional<mirror::repair> allowed);
  /// Adds the request's progress to the open JSON object.
  void poll(std::string_view id, const partition_filter& leads,
            common::json_out& out);

  /// Returns the ID of a claim that is due.
  std::optional<std::string> next_claim();
  void finish_claim(std::string_view id, const result<void>& outcome);
  std::optional<comparison_step> next_step(const partition_filter& leads);
  void finish_step(comparison_step step);

private:
  struct request {
    std::string id;
    std::optional<mirror::repair> allowed;
    steady_time polled_at;
    std::optional<result<void>> claimed = {};
    std::map<std::size_t, storage::sql::comparison> partitions = {};
  };

  /// The caller holds the mutex.
  request* find(std::string_view id);
  void drop_abandoned();

  const clock& time_;
  const std::size_t partitions_;
  std::mutex mutex_;
  std::deque<request> requests_;
};

} // namespace muster
