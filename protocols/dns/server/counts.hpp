#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include <prometheus/collectable.h>

#include "protocols/dns/responder.hpp"

namespace muster::dns {

/// By their numbers, as `dig` shows them.
inline constexpr std::array<std::string_view, 6> code_words{
    "NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"};
inline constexpr std::array<std::string_view, 2> transport_words{"udp", "tcp"};

/// What never gets an answer.
enum class dropped : std::uint8_t {
  no_request, ///< no message, or an answer
  too_many,   ///< its sender asks more often than it may
  not_sent,   ///< the kernel did not take the answer
};
inline constexpr std::size_t drops = 3;

/// Counts for a scrape: `muster_dns_answers_total{product,transport,code}` and
/// `muster_dns_dropped_total{reason}`. Each thread of the server has its part
/// and writes to that only; any thread reads.
class counts final : public prometheus::Collectable {
public:
  /// `products`: whose names may be asked for; others are "none".
  counts(std::vector<std::string> products, std::size_t threads);

  void answered(std::size_t thread, std::string_view product, transport by,
                outcome code) noexcept;
  void lost(std::size_t thread, dropped why) noexcept;

  std::vector<prometheus::MetricFamily> Collect() const override;

private:
  static constexpr std::size_t codes = 6, transports = 2;
  using cell = std::atomic<std::uint64_t>;
  struct alignas(64) part {
    explicit part(std::size_t products)
        : answers(products * transports * codes) {}
    std::vector<cell> answers;
    std::array<cell, drops> lost{};
  };
  static void add(cell& to) noexcept {
    to.store(to.load(std::memory_order_relaxed) + 1, std::memory_order_relaxed);
  }

  std::vector<std::string> products_; ///< the last one is "none"
  std::deque<part> parts_;            ///< they do not move
};

} // namespace muster::dns
