#pragma once

#include <cstddef>

#include "actors/core/model/keys.hpp"

namespace muster {

/// `key_hash` for large tables. It is not `noexcept`, which makes libstdc++
/// store the hash in each node. Otherwise every lookup reads and hashes the
/// keys of its neighbors again.
struct cached_key_hash {
  using is_transparent = void;
  template <class Key>
  std::size_t operator()(const Key& key) const {
    return key_hash{}(key);
  }
};

} // namespace muster
