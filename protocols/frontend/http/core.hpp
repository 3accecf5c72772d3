#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <memory>
#include <vector>

#include <prometheus/collectable.h>

#include "actors/api/node.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/base/limits/limits.hpp"
#include "protocols/base/limits/receive_shares.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/http/request_dispatcher.hpp"
#include "protocols/frontend/http/server.hpp"
#include "protocols/transport/net/admission.hpp"

/// What all threads of one server share.
namespace muster::http {

inline constexpr std::size_t refusal_kinds =
    static_cast<std::size_t>(common::refusal_kind::over_limit) + 1;

/// Kept alive by the server and by each session. Thread-safe.
class server_core final : public prometheus::Collectable {
public:
  server_core(server_settings s, api::node& n, common::io_pool& p,
              std::span<const common::product> products);

  std::vector<prometheus::MetricFamily> Collect() const override;

  void count_refusal(common::refusal_kind kind) noexcept {
    refused_[static_cast<std::size_t>(kind)].fetch_add(
        1, std::memory_order_relaxed);
  }
  void count_connection_refused() noexcept {
    connections_refused_.fetch_add(1, std::memory_order_relaxed);
  }

  const server_settings settings;
  api::node& node;
  common::io_pool& pool;
  const http::request_dispatcher dispatcher;
  const std::shared_ptr<common::request_metrics> metrics;
  /// What handlers may show; set once, before the first session.
  std::shared_ptr<const common::metrics_registry> registry;
  const std::shared_ptr<net::admission> guests;
  common::permits body_bytes;
  common::receive_shares body_shares;
  /// By thread; each is written by its thread only.
  struct alignas(64) thread_counts {
    std::atomic<std::size_t> in_work{
        0}; ///< handler runs, held ones not counted
    std::atomic<std::size_t> held{0};
    std::atomic<std::size_t> queued{0}; ///< they wait for a turn
  };
  std::vector<thread_counts> counts;
  std::size_t in_work() const noexcept;
  std::size_t held() const noexcept;
  std::size_t queued() const noexcept;

private:
  std::array<std::atomic<std::uint64_t>, refusal_kinds> refused_{};
  std::atomic<std::uint64_t> connections_refused_{0};
};

} // namespace muster::http
