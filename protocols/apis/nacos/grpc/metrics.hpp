#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <vector>

#include <prometheus/collectable.h>

#include "actors/api/tallies.hpp"
#include "protocols/apis/nacos/grpc/message_table.hpp"

namespace muster::nacos::remote {

/// Counts and times unary calls by message type and outcome, and tells how many
/// clients are registered. Any thread.
class call_metrics final : public prometheus::Collectable {
public:
  /// `clients` is called at each scrape.
  call_metrics(std::function<std::size_t()> clients, std::size_t threads);

  /// `type` is null for what is in no table (ServerCheck, unknown types).
  void count(const message_type* type, const reply& r,
             std::chrono::nanoseconds took) noexcept;

  std::vector<prometheus::MetricFamily> Collect() const override;

private:
  const std::function<std::size_t()> clients_;
  const std::size_t threads_;
  /// By row of the table, with one for the rest, and by error code.
  mutable std::vector<api::timing> times_;
};

} // namespace muster::nacos::remote
