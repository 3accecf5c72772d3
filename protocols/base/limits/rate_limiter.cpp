#include "protocols/base/limits/rate_limiter.hpp"

#include <algorithm>
#include <optional>
#include <string>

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

struct rate_limiter::usage {
  token_bucket bucket = {};
  std::optional<steady_time> first_use = {};
  std::uint64_t window = 0;
  std::uint64_t in_window = 0;
};

rate_limiter::rate_limiter(std::size_t keys_max, std::size_t shards)
    : by_key_(keys_max, shards) {}

rate_limiter::~rate_limiter() = default;

milliseconds rate_limiter::take(rule_number rule, std::string_view key,
                                const rate& of, steady_time now,
                                milliseconds grace) {
  return by_key_.update(key_in_rule(rule, key),
                        [&](std::optional<usage>& known) {
                          auto& one = known ? *known : known.emplace();
                          if (!one.first_use)
                            one.first_use = now;
                          const auto wait = one.bucket.take(of, now);
                          const bool is_new = grace > milliseconds{0}
                                              && now < *one.first_use + grace;
                          return is_new ? milliseconds{0} : wait;
                        });
}

bool rate_limiter::take_in_window(rule_number rule, std::string_view key,
                                  std::uint64_t window, std::uint64_t limit) {
  return by_key_.update(
      key_in_rule(rule, key), [&](std::optional<usage>& known) {
        auto& one = known ? *known : known.emplace();
        // A thread that read the clock just before the window ended does not
        // restart the count; a clock that was set back does.
        if (window != one.window && window + 1 != one.window) {
          one.window = window;
          one.in_window = 0;
        }
        if (limit != 0 && one.in_window >= limit)
          return false;
        ++one.in_window;
        return true;
      });
}

std::uint64_t rate_limiter::taken_in_window(rule_number rule,
                                            std::string_view key,
                                            std::uint64_t window) const {
  return by_key_.read(key_in_rule(rule, key), [window](const usage* one) {
    return one == nullptr || window > one->window ? 0 : one->in_window;
  });
}

std::size_t rate_limiter::keys() const {
  return by_key_.size();
}

} // namespace muster::common
