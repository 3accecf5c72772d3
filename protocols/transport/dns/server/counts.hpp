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

#include "protocols/transport/dns/responder.hpp"

namespace muster::dns {

/// Indexed by response code, and spelled as `dig` shows them.
inline constexpr std::array<std::string_view, 6> rcode_names{
    "NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"};
inline constexpr std::array<std::string_view, 2> transport_names{"udp", "tcp"};

/// Why a message got no response.
enum class dropped : std::uint8_t {
  no_request, ///< not a DNS message, or a response
  too_many,   ///< the sender exceeded its rate limit
  not_sent,   ///< the kernel did not accept the response
};
inline constexpr std::size_t drops = 3;

/// Exports `muster_dns_answers_total{product,transport,code}` and
/// `muster_dns_dropped_total{reason}`. Each server thread writes only its own
/// counters, and any thread can read them.
class counts final : public prometheus::Collectable {
public:
  /// `products` are the products that serve zones. Other names count as "none".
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
  std::deque<part> parts_;            ///< a deque, so that they never move
};

} // namespace muster::dns
