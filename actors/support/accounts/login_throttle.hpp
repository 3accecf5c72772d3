#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <list>
#include <string_view>
#include <unordered_map>

#include "actors/core/base/clock.hpp"

/// Rate limits for password attempts.
namespace muster::accounts {

/// Allows a burst of `at_once` attempts, and one more per `every`.
struct attempts {
  unsigned at_once = 1; ///< at least 1
  milliseconds every{1000};
};

struct login_limits {
  /// The limit per user and address. Guessing a password from one address does
  /// not lock its owner out elsewhere.
  attempts of_user{20, milliseconds{10'000}};
  /// The limit per address, for all users. The burst is smaller than the queue
  /// of a password_checker, so that other clients can still log in.
  attempts of_address{50, milliseconds{1'000}};
  /// The most user-address pairs and addresses that are tracked. Beyond it, the
  /// least recently used one is reset. At least 2.
  std::size_t keys_max = 100'000;
};

/// Counts login attempts, except those that turn out to be correct. The caller
/// passes the time, which must never decrease. Not thread-safe.
///
/// Repeating recently checked credentials is not an attempt
/// (password_checker::is_new).
class login_throttle {
public:
  explicit login_throttle(const login_limits& limits = {}) : limits_(limits) {}

  /// Counts an attempt and returns zero if it is allowed. Otherwise counts
  /// nothing and returns how long to wait. It makes no difference whether the
  /// user exists.
  milliseconds begin(std::string_view user, std::string_view address,
                     steady_time now);

  /// Whether begin() would refuse an attempt now. Counts nothing.
  bool is_throttled(std::string_view user, std::string_view address,
                    steady_time now) const;

  /// Refunds an attempt whose password was correct or was never checked.
  void give_back(std::string_view user, std::string_view address);

  std::size_t keys() const noexcept { return known_.size(); }

private:
  /// A SHA-256 prefix, because names can have any length and collisions must be
  /// infeasible to find.
  using key = std::array<std::uint64_t, 2>;
  struct key_hash {
    std::size_t operator()(const key& k) const noexcept { return k[0]; }
  };
  struct tries {
    key of;
    steady_time all_expired_at; ///< when all attempts have expired
  };
  struct keys_of {
    key user, address;
  };

  static keys_of find_keys(std::string_view user, std::string_view address);
  tries* find(const key& of) const;
  milliseconds wait(const key& of, const attempts& limit,
                    steady_time now) const;
  void count(const key& of, const attempts& limit, steady_time now);

  login_limits limits_;
  std::list<tries> all_; ///< least recently used first
  std::unordered_map<key, std::list<tries>::iterator, key_hash> known_;
};

} // namespace muster::accounts
