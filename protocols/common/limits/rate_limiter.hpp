#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "actors/core/base/clock.hpp"

/// How often something may be done.
namespace muster::common {

/// So many at once, and one more each time that its share of `per` has passed.
struct rate {
  std::uint32_t count = 1; ///< 0: none ever
  milliseconds per{1000};  ///< 1 ms to a day
  bool operator==(const rate&) const = default;
};

/// A token bucket, full at first. Pure: time is given, and one that went back
/// counts as standing still. Always asked with the same rate; not for several
/// threads at once.
class token_bucket {
public:
  /// Zero: there was a token, and it is taken. Else how long until there is
  /// one; nothing is taken.
  milliseconds take(const rate& of, steady_time now) noexcept;

private:
  /// What is not there, in shares: a token is as many of them as `per` has
  /// milliseconds, and `count` come back each millisecond. So nothing is
  /// rounded.
  std::int64_t missing_ = 0;
  steady_time at_{};
};

/// Which rule a key belongs to: the same text may be an address and a user.
using rule_number = std::uint8_t;

/// Token buckets by rule and key (an address, a user). Any thread: keys are
/// spread over locks.
///
/// Bounded: beyond `keys_max` who came least recently goes, and would begin
/// anew. Each lock has its part of the keys, so that may be a little earlier.
class rate_limiter {
public:
  static constexpr std::size_t keys_max_usual = 100'000;
  static constexpr std::size_t locks_usual = 64;

  /// At least one key for each lock.
  explicit rate_limiter(std::size_t keys_max = keys_max_usual,
                        std::size_t locks = locks_usual);
  ~rate_limiter();
  rate_limiter(const rate_limiter&) = delete;
  rate_limiter& operator=(const rate_limiter&) = delete;

  /// As `token_bucket::take`. A rule always comes with the same rate.
  /// For `grace` after a key's first request, nothing is refused.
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
  struct part;
  part& part_of(std::string_view full_key) const;

  const std::size_t part_keys_max_;
  const std::size_t part_count_;
  const std::unique_ptr<part[]> parts_;
};

} // namespace muster::common
