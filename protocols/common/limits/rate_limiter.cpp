#include "protocols/common/limits/rate_limiter.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <list>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>

#include "actors/core/base/invariant.hpp"

namespace muster::common {

namespace {

std::string key_in_rule(rule_number rule, std::string_view key) {
  std::string out(1, static_cast<char>(rule));
  out += key;
  return out;
}

} // namespace

milliseconds token_bucket::take(const rate& of, steady_time now) noexcept {
  const std::int64_t token = of.per.count();
  const std::int64_t back = of.count;
  if (back == 0)
    return of.per;
  const auto gone = now - at_;
  if (gone >= of.per)
    missing_ = 0;
  else if (gone > milliseconds{0})
    missing_ = std::max<std::int64_t>(0, missing_ - gone.count() * back);
  at_ = std::max(at_, now);
  const auto lacks = missing_ + token - token * back;
  if (lacks > 0)
    return milliseconds{(lacks + back - 1) / back};
  missing_ += token;
  return milliseconds{0};
}

/// A shard of the keys, guarded by one mutex.
struct alignas(64) rate_limiter::part {
  struct entry {
    std::string key;
    token_bucket bucket = {};
    std::optional<steady_time> first_use = {};
    std::uint64_t window = 0;
    std::uint64_t in_window = 0;
  };
  /// Every I/O thread counts here; an actor would add a hop to each request.
  mutable std::mutex mutex;
  std::list<entry> all; ///< least recently used first
  std::unordered_map<std::string_view, std::list<entry>::iterator> known;

  entry& entry_of(std::string key, std::size_t keys_max) {
    if (const auto at = known.find(key); at != known.end()) {
      all.splice(all.end(), all, at->second);
    } else {
      if (known.size() >= keys_max) {
        known.erase(all.front().key);
        all.pop_front();
      }
      all.push_back({std::move(key)});
      known.emplace(all.back().key, std::prev(all.end()));
    }
    return all.back();
  }
};

rate_limiter::rate_limiter(std::size_t keys_max, std::size_t locks)
    : part_keys_max_(keys_max / locks), part_count_(locks),
      parts_(std::make_unique<part[]>(locks)) {
  MUSTER_INVARIANT(part_keys_max_ > 0, "a lock without keys");
}

rate_limiter::~rate_limiter() = default;

rate_limiter::part& rate_limiter::part_of(std::string_view full_key) const {
  return parts_[std::hash<std::string_view>{}(full_key) % part_count_];
}

milliseconds rate_limiter::take(rule_number rule, std::string_view key,
                                const rate& of, steady_time now,
                                milliseconds grace) {
  auto full = key_in_rule(rule, key);
  auto& in = part_of(full);
  const std::lock_guard lock(in.mutex);
  auto& one = in.entry_of(std::move(full), part_keys_max_);
  if (!one.first_use)
    one.first_use = now;
  const auto wait = one.bucket.take(of, now);
  const bool is_new = grace > milliseconds{0} && now < *one.first_use + grace;
  return is_new ? milliseconds{0} : wait;
}

bool rate_limiter::take_in_window(rule_number rule, std::string_view key,
                                  std::uint64_t window, std::uint64_t limit) {
  auto full = key_in_rule(rule, key);
  auto& in = part_of(full);
  const std::lock_guard lock(in.mutex);
  auto& one = in.entry_of(std::move(full), part_keys_max_);
  // A thread that read the clock just before the window ended does not restart
  // the count; a clock that was set back does.
  if (window != one.window && window + 1 != one.window) {
    one.window = window;
    one.in_window = 0;
  }
  if (limit != 0 && one.in_window >= limit)
    return false;
  ++one.in_window;
  return true;
}

std::uint64_t rate_limiter::taken_in_window(rule_number rule,
                                            std::string_view key,
                                            std::uint64_t window) const {
  const auto full = key_in_rule(rule, key);
  const auto& in = part_of(full);
  const std::lock_guard lock(in.mutex);
  const auto at = in.known.find(full);
  return at == in.known.end() || window > at->second->window
             ? 0
             : at->second->in_window;
}

std::size_t rate_limiter::keys() const {
  std::size_t n = 0;
  for (std::size_t i = 0; i < part_count_; ++i) {
    const std::lock_guard lock(parts_[i].mutex);
    n += parts_[i].known.size();
  }
  return n;
}

} // namespace muster::common
