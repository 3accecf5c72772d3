#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <unordered_map>

#include "actors/core/model/cached_key_hash.hpp"

namespace muster::distro {

/// Interns service keys, so a service's instances share one. Not thread-safe.
class key_pool {
public:
  std::shared_ptr<const service_key> share(const key_view& name) {
    if (const auto found = keys_.find(name); found != keys_.end())
      return found->second;
    // The unused keys are dropped whenever the pool has doubled.
    if (keys_.size() >= sweep_at_) {
      std::erase_if(
          keys_, [](const auto& each) { return each.second.use_count() == 1; });
      sweep_at_ = 2 * keys_.size() + sweep_min;
    }
    auto made = std::make_shared<const service_key>(
        service_key{std::string(name.space), std::string(name.group),
                    std::string(name.name)});
    keys_.emplace(made->view(), made);
    return made;
  }

  std::size_t size() const noexcept { return keys_.size(); }

private:
  static constexpr std::size_t sweep_min = 64;

  /// The keys are views into the values.
  std::unordered_map<key_view, std::shared_ptr<const service_key>,
                     cached_key_hash, key_equal>
      keys_;
  std::size_t sweep_at_ = sweep_min;
};

} // namespace muster::distro
