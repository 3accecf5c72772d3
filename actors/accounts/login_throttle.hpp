#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <list>
#include <string_view>
#include <unordered_map>

#include "actors/core/base/clock.hpp"

/// How often somebody may try a password.
namespace muster::accounts {

/// So many tries at once, and one more each time that `every` has passed.
struct attempts {
  unsigned at_once = 1; ///< at least 1
  milliseconds every{1000};
};

struct login_limits {
  /// Of one user from one address. Who guesses a password there does not keep
  /// its owner out elsewhere.
  attempts of_user{20, milliseconds{10'000}};
  /// Of all users from one address. Less at once than a password_checker lets
  /// wait, so that others still get in.
  attempts of_address{50, milliseconds{1'000}};
  /// Users at addresses, and addresses, that are remembered. Beyond it whoever
  /// tried least recently starts anew. At least 2.
  std::size_t keys_max = 100'000;
};

/// Counts tries until they turn out to be right. Pure: time is given, and never
/// goes back. Not for several threads at once.
///
/// Who shows what was shown a moment ago tries nothing
/// (password_checker::is_new).
class login_throttle {
public:
  explicit login_throttle(const login_limits& limits = {}) : limits_(limits) {}

  /// Zero: somebody at that address may try a password of that user, and that
  /// is counted. Else how long there is none to be tried; nothing is counted.
  /// Whether the user exists makes no difference.
  milliseconds begin(std::string_view user, std::string_view address,
                     steady_time now);

  /// Whether begin() would refuse an attempt now. Counts nothing.
  bool is_throttled(std::string_view user, std::string_view address,
                    steady_time now) const;

  /// The password was right (or was never looked at): the try does not count.
  void give_back(std::string_view user, std::string_view address);

  std::size_t keys() const noexcept { return known_.size(); }

private:
  /// The front of a SHA-256: names have any length, and nobody finds two with
  /// the same one.
  using key = std::array<std::uint64_t, 2>;
  struct key_hash {
    std::size_t operator()(const key& k) const noexcept { return k[0]; }
  };
  struct tries {
    key of;
    steady_time none_at; ///< when none will count any more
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
  std::list<tries> all_; ///< who tried least recently first
  std::unordered_map<key, std::list<tries>::iterator, key_hash> known_;
};

} // namespace muster::accounts
