#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <unordered_map>

namespace muster::xds {

/// Lets streams share equal values for as long as one of them holds the value.
/// Owned by an event loop and used on its thread.
template <class Value>
class weak_pool {
public:
  using pointer = std::shared_ptr<const Value>;

  /// Returns the value with this hash if `matches` accepts it, and otherwise
  /// the result of `make`. A collision only costs the sharing.
  template <class Matches, class Make>
  pointer find_or_make(std::uint64_t hash, const Matches& matches,
                       const Make& make) {
    if (const auto found = values_.find(hash); found != values_.end())
      if (auto alive = found->second.lock(); alive && matches(*alive))
        return alive;
    if (values_.size() >= purge_at_) {
      std::erase_if(values_,
                    [](const auto& each) { return each.second.expired(); });
      purge_at_ = std::max(purge_at_min, 2 * values_.size());
    }
    pointer made = make();
    values_[hash] = made;
    return made;
  }

private:
  static constexpr std::size_t purge_at_min = 64;

  std::unordered_map<std::uint64_t, std::weak_ptr<const Value>> values_;
  std::size_t purge_at_ = purge_at_min;
};

} // namespace muster::xds
