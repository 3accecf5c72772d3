#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "actors/core/base/clock.hpp"
#include "protocols/base/limits/keyed_table.hpp"

namespace muster::common {

/// Allows a burst of `count`, and refills at `count` per `per`.
struct rate {
  std::uint32_t count = 1; ///< 0 allows nothing
  milliseconds per{1000};  ///< 1 ms to a day
  bool operator==(const rate&) const = default;
};

/// A token bucket that starts full. The caller supplies the time; if that goes
/// backward, no time has passed. Every call must use the same rate. The class
/// is not thread-safe.
class token_bucket {
public:
  /// Takes a token and returns zero. If there is none, takes nothing and
  /// returns the time until the next one.
  milliseconds take(const rate& of, steady_time now) noexcept;

private:
  /// The deficit in fractions of a token, which avoids rounding. A token is
  /// worth `per` (in milliseconds) units, and `count` units return every
  /// millisecond.
  std::int64_t missing_ = 0;
  steady_time at_{};
};

/// Identifies a key's rule, because an address and a user may have equal text.
using rule_number = std::uint8_t;

/// Token buckets by rule and key (such as an address or a user). The class is
/// thread-safe. A key that `keyed_table` evicts starts over.
class rate_limiter {
public:
  static constexpr std::size_t default_keys_max = 100'000;

  explicit rate_limiter(std::size_t keys_max = default_keys_max,
                        std::size_t shards = 64);
  ~rate_limiter();
  rate_limiter(const rate_limiter&) = delete;
  rate_limiter& operator=(const rate_limiter&) = delete;

  /// See `token_bucket::take`. A rule must always be used with the same rate.
  /// Nothing is rejected for `grace` after a key's first request.
  milliseconds take(rule_number rule, std::string_view key, const rate& of,
                    steady_time now, milliseconds grace = {});

  /// For quotas per fixed window, such as a clock minute: counts one request
  /// unless that window already has `limit`. A limit of 0 means none.
  bool take_in_window(rule_number rule, std::string_view key,
                      std::uint64_t window, std::uint64_t limit);
  std::uint64_t taken_in_window(rule_number rule, std::string_view key,
                                std::uint64_t window) const;

  std::size_t keys() const;

private:
  struct usage;
  keyed_table<std::string, usage> by_key_;
};

} // namespace muster::common
