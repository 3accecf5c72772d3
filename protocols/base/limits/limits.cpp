#include "protocols/base/limits/limits.hpp"

#include <limits>
#include <optional>

#include "actors/core/base/invariant.hpp"
#include "protocols/base/limits/keyed_table.hpp"

namespace muster::common {

bool permits::take(std::size_t n) noexcept {
  auto used = used_.load(std::memory_order_relaxed);
  do {
    if (n > max_ || used > max_ - n)
      return false;
  } while (
      !used_.compare_exchange_weak(used, used + n, std::memory_order_relaxed));
  return true;
}

void permits::give(std::size_t n) noexcept {
  const auto before = used_.fetch_sub(n, std::memory_order_relaxed);
  MUSTER_INVARIANT(before >= n, "more permits given back than taken");
}

struct keyed_permits::impl {
  explicit impl(std::size_t m) : max(m) {}
  const std::size_t max;
  keyed_table<std::string, std::size_t> used{no_eviction};
};

keyed_permits::keyed_permits(std::size_t max_per_key)
    : impl_(std::make_unique<impl>(max_per_key)) {
  // nop
}

keyed_permits::~keyed_permits() = default;

bool keyed_permits::take(std::string_view key) {
  return take_up_to(key, 1, impl_->max);
}

bool keyed_permits::take_up_to(std::string_view key, std::size_t n,
                               std::size_t limit) {
  return impl_->used.update(key, [&](std::optional<std::size_t>& held) {
    const auto wanted = held.value_or(0) + n;
    if (wanted != 0 && wanted <= limit)
      held = wanted;
    return wanted <= limit;
  });
}

void keyed_permits::take_beyond(std::string_view key) {
  take_up_to(key, 1, std::numeric_limits<std::size_t>::max());
}

void keyed_permits::give(std::string_view key, std::size_t n) {
  impl_->used.update(key, [n](std::optional<std::size_t>& held) {
    MUSTER_INVARIANT(held && *held >= n, "a permit nobody took");
    *held -= n;
    if (*held == 0)
      held.reset();
  });
}

std::size_t keyed_permits::keys() const {
  return impl_->used.size();
}

} // namespace muster::common
