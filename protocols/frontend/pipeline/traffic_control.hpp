#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <prometheus/collectable.h>

#include "actors/api/handle_cell.hpp"
#include "actors/core/access/caller.hpp"
#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/base/text.hpp"
#include "protocols/base/limits/busiest_callers.hpp"
#include "protocols/base/limits/keyed_table.hpp"
#include "protocols/base/limits/limits.hpp"
#include "protocols/base/limits/rate_limiter.hpp"
#include "protocols/frontend/routing/route.hpp"

/// Limits a node's traffic per address, per user and in total.
namespace muster::common {

/// The limits for every address and user, fixed at startup. 0 means unlimited.
struct traffic_limits {
  std::uint32_t address_requests = 0; ///< per second
  std::uint32_t user_requests = 0;    ///< per second
  std::uint32_t address_connections = 0;
  /// Rejections are delayed this long, or the client would retry at once.
  milliseconds refusal_delay{1000};
  /// The limits on the number of delayed rejections and on the size of their
  /// requests, which stay in memory meanwhile. Others are sent at once.
  std::size_t delayed_max = 2'000;
  std::size_t delayed_bytes_max = 64U << 10U;
  /// Some SDKs report a rejected read as an empty result. Such a read is held
  /// for up to this long, and admitted as soon as that is possible.
  milliseconds read_hold{0};
  /// How often a held read is checked again.
  milliseconds hold_interval{200};
};

/// A limit on all requests of one control point (a named group of routes).
struct point_rule {
  rate limit;
  bool only_counts = false; ///< rejects nothing
  bool operator==(const point_rule&) const = default;
};

/// The rules that operators can change at runtime.
struct traffic_rules {
  std::map<std::string, point_rule, std::less<>> points;
  /// The limit on clients with a stream or a held request.
  std::optional<std::size_t> clients_max;
  /// The addresses that can exceed the connection limit. Excesses are counted.
  std::set<std::string, std::less<>> watched;
  bool operator==(const traffic_rules&) const = default;
};

/// Why a request is rejected.
struct overload {
  std::string message;
  milliseconds wait; ///< until a request is accepted again
};

/// The traffic limits that all APIs share. It is thread-safe. Each route and
/// message names its control point. Those that never need a permission (login,
/// state, health) count only toward their point, so that other traffic cannot
/// make probes fail.
class traffic_control final
    : public prometheus::Collectable,
      public std::enable_shared_from_this<traffic_control> {
public:
  /// A slot for a long-lived client, which is released on destruction.
  class place;
  /// A slot for a delayed or held request, which is released on destruction.
  class delay_slot;

  /// `points` has the names that rules can use. `time` must outlive the object.
  traffic_control(const traffic_limits& limits,
                  std::span<const std::string_view> points, const clock& time);
  ~traffic_control() override;

  /// Replaces the rules. An unchanged rule keeps its counts.
  void apply(traffic_rules rules);
  bool has_point(std::string_view name) const;

  /// If false, no request is limited, and the next two calls can be skipped.
  bool limits_requests() const noexcept {
    return on_.load(std::memory_order_relaxed);
  }
  /// Call this when a request arrives, before authentication.
  std::optional<overload> arrive(std::string_view point,
                                 const permission& needs,
                                 std::string_view address);
  /// Call this once the caller is authenticated and authorized.
  std::optional<overload> go_on(std::string_view point, const permission& needs,
                                const access::caller& caller);

  /// Admits a client with a stream. Fails with `resource_exhausted` if there
  /// are too many, from this address or in total.
  result<place> connect(std::string_view address);
  /// Admits a held request. Only the total limit applies.
  result<place> hold();
  /// Whether the address can exceed the connection limit. Counts the excess.
  bool lets_exceed(std::string_view address);

  /// Counts a call that an overloaded port refuses.
  void count_overload(std::string_view point, std::string_view address);
  /// Counts a call that such a port serves late.
  void count_late(std::string_view address);
  /// Whether there was a call of either kind within this time.
  bool was_overloaded(milliseconds within) const;
  /// The addresses from which most of the recent ones of those calls came.
  std::vector<busiest_callers::caller> most_affected() const;

  const traffic_limits& limits() const noexcept { return limits_; }
  permits& delayed() noexcept { return delayed_; }

  std::vector<prometheus::MetricFamily> Collect() const override;

private:
  enum class kind : std::uint8_t { point, address, user, overload };
  static constexpr std::size_t kinds = 4;
  struct counted_point;
  struct active_rule;
  using network_set = std::set<std::string, std::less<>>;

  counted_point& find(std::string_view point) const;
  void set_rule(counted_point& point, const point_rule* rule);
  std::optional<overload> take_by_rule(counted_point& point);
  std::optional<overload> take(kind of, std::string_view point,
                               std::string_view key, std::uint32_t per_second);
  result<place> enter(std::string key);
  void leave(const std::string& key);

  const traffic_limits limits_;
  const clock& time_;
  rate_limiter by_key_;
  permits delayed_;
  keyed_permits delayed_by_address_;
  std::atomic<steady_time> overloaded_at_{steady_time::min()};
  /// Keyed by the minute of the call.
  keyed_table<std::int64_t, busiest_callers> affected_callers_{2, 1};
  /// Keyed by name. The empty name collects the requests without a point.
  text_map<std::unique_ptr<counted_point>> points_;
  keyed_table<const counted_point*, active_rule> rules_;
  std::atomic<bool> on_;

  keyed_permits connections_;
  std::atomic<std::size_t> clients_{0};
  std::atomic<std::size_t> clients_max_;
  /// Connections over the total limit, over an address's, and only counted.
  std::array<std::atomic<std::uint64_t>, 3> connections_over_{};
  /// Null until `apply`, which replaces it as a whole.
  api::handle_cell<std::shared_ptr<const network_set>> watched_;
};

class traffic_control::delay_slot {
public:
  delay_slot(traffic_control& home, std::string_view address);
  delay_slot(const delay_slot&) = delete;
  delay_slot& operator=(const delay_slot&) = delete;
  ~delay_slot();
  /// False if there are too many, from this address or in total.
  explicit operator bool() const noexcept { return is_taken_; }

private:
  traffic_control& home_;
  const std::string key_;
  bool is_taken_ = false;
};

class traffic_control::place {
public:
  place(place&&) noexcept = default;
  place& operator=(place&&) = delete;
  ~place();

private:
  friend traffic_control;
  place(std::shared_ptr<traffic_control> home, std::string key)
      : home_(std::move(home)), key_(std::move(key)) {}
  std::shared_ptr<traffic_control> home_; ///< null after a move
  std::string key_; ///< the address's key, or empty if it is not counted
};

} // namespace muster::common
