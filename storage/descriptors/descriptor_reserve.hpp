#pragma once

#include <cstddef>

#include "actors/core/base/result.hpp"

namespace muster::storage {

/// Reserves file descriptors that clients cannot take, however many connect.
///
/// A process gets no descriptor beyond its soft limit, but may raise that limit
/// to the hard one at any time. The soft limit is therefore kept below the
/// maximum, and raised only while storage opens a file. The reserve is
/// process-wide and can be used on any thread.
class descriptor_reserve {
public:
  /// Reserves `count` of the descriptors that the system allows. The rest stay
  /// available to all code.
  static result<void> keep(std::size_t count);

  /// Makes the reserve available while this object lives. Use it around a
  /// single call that opens something.
  descriptor_reserve();
  ~descriptor_reserve();
  descriptor_reserve(const descriptor_reserve&) = delete;
  descriptor_reserve& operator=(const descriptor_reserve&) = delete;
};

} // namespace muster::storage
