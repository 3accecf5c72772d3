#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/ids.hpp"

/// A short-lived cache of password checks that does not reveal the passwords.
namespace muster::accounts {

/// Identifies a user and a password.
using password_digest = std::array<std::uint64_t, 4>;
struct password_digest_hash {
  std::size_t operator()(const password_digest& d) const noexcept {
    return d[0];
  }
};

/// Computes digests with a salt that is unique to this object. It can be used
/// on any thread.
class password_digester {
public:
  password_digester();

  /// `credentials` identifies the version of the user's password.
  password_digest operator()(std::string_view user, log_index credentials,
                             std::string_view password) const;

private:
  std::array<unsigned char, 32> salt_{};
};

/// Caches the results of password checks. A lookup does not extend an entry's
/// lifetime, and the oldest entry is evicted at the size limit. Not
/// thread-safe.
template <class Value>
class password_memory {
public:
  password_memory(std::size_t size_max, milliseconds lasts)
      : size_max_(size_max), lasts_(lasts) {
    // nop
  }

  /// Returns null if the entry is unknown or has expired.
  const Value* find(const password_digest& of, steady_time now) {
    forget(now);
    const auto at = rows_.find(of);
    return at == rows_.end() ? nullptr : &at->second.what;
  }

  void put(const password_digest& of, Value what, steady_time now) {
    const auto [at, is_new] = rows_.try_emplace(of, row{{}, now + lasts_});
    at->second.what = std::move(what);
    if (is_new)
      oldest_.push_back(of);
    forget(now);
  }

private:
  struct row {
    Value what;
    steady_time until;
  };

  void forget(steady_time now) {
    while (!oldest_.empty()
           && (rows_.size() > size_max_
               || rows_.find(oldest_.front())->second.until <= now)) {
      rows_.erase(oldest_.front());
      oldest_.pop_front();
    }
  }

  const std::size_t size_max_;
  const milliseconds lasts_;
  std::unordered_map<password_digest, row, password_digest_hash> rows_;
  std::deque<password_digest> oldest_; ///< keys of `rows_`, oldest first
};

} // namespace muster::accounts
