#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "actors/api/clock_lead.hpp"
#include "actors/core/base/clock.hpp"

/// The `lastRefTime` of instance lists, called their stamp here. SDKs distrust
/// a list that is older than the one they have, which may be from another node.
/// The time of this node's last change is therefore only a lower limit.
namespace muster::nacos {

/// The stamp for HTTP and UDP, where each request can go to another node. It
/// advances once a second, so that a cached response stays valid that long.
inline std::uint64_t polled_stamp(std::uint64_t changed_ms, wall_time now,
                                  milliseconds lead = api::clock_lead()) {
  return std::max(
      changed_ms,
      to_unix_ms(std::chrono::floor<std::chrono::seconds>(now + lead)));
}

/// The stamps of one gRPC connection. None is older than the connection's first
/// list, and they rise strictly with each change of a service, because the Go
/// and Python SDKs also drop a list with an equal stamp. It reads no clock and
/// is not thread-safe.
class connection_stamps {
public:
  /// Beyond so many services, two changes can get the same stamp.
  static constexpr std::size_t raised_max = 4'096;
  /// A view that is so old cannot be the successor of one that was sent.
  static constexpr milliseconds settled_after{10'000};

  /// `service` is a hash of its key, and `changed_ms` is the view's own stamp.
  std::uint64_t of_view(std::size_t service, std::uint64_t changed_ms,
                        wall_time now, milliseconds lead) {
    begin(now, lead);
    if (changed_ms < to_unix_ms(std::min(began_, now) - settled_after))
      return floor_ms_;
    const auto lowest = std::max(changed_ms, floor_ms_ + 1);
    const auto known =
        std::ranges::lower_bound(raised_, service, {}, &raised::service);
    if (known == raised_.end() || known->service != service) {
      if (changed_ms <= floor_ms_ + 1 && raised_.size() < raised_max)
        raised_.insert(known, {service, changed_ms, lowest});
      return lowest;
    }
    // A response can be overtaken by a push while it is rendered.
    if (changed_ms < known->changed_ms)
      return known->stamp - 1;
    if (changed_ms > known->changed_ms)
      *known = {service, changed_ms, std::max(lowest, known->stamp + 1)};
    return known->stamp;
  }

  /// For the empty list of a service that does not exist.
  std::uint64_t of_unknown(wall_time now, milliseconds lead) {
    begin(now, lead);
    return std::max(to_unix_ms(now), floor_ms_);
  }

private:
  /// The newest view of a service whose stamp had to be raised.
  struct raised {
    std::size_t service = 0;
    std::uint64_t changed_ms = 0;
    std::uint64_t stamp = 0;
  };

  /// The start of the connection would be too early: an SDK still receives
  /// pushes from its old node while it connects to the new one.
  void begin(wall_time now, milliseconds lead) {
    if (floor_ms_ != 0)
      return;
    began_ = now;
    floor_ms_ = to_unix_ms(now + lead);
  }

  wall_time began_;
  std::uint64_t floor_ms_ = 0;
  std::vector<raised> raised_; ///< sorted by service
};

} // namespace muster::nacos
