#pragma once

#include <cstddef>
#include <cstdint>

#include "actors/core/base/result.hpp"

namespace muster {

/// How the process's file descriptors are divided.
struct descriptor_shares {
  std::uint32_t http_connections = 0;
  std::uint32_t grpc_connections = 0;
  /// Table files that each of the two databases keeps open.
  int table_files = 0;
  /// The descriptors reserved for storage.
  std::size_t reserved = 0;
  bool operator==(const descriptor_shares&) const = default;
};

/// Divides the allowed descriptors. Storage, peer connections and the process
/// itself come first, and clients share the rest in the ratio of their
/// configured limits. Fails with `resource_exhausted`, giving the allowed and
/// required numbers, if there are too few.
result<descriptor_shares> divide_descriptors(std::uint64_t allowed,
                                             unsigned cores,
                                             std::uint32_t http_requested,
                                             std::uint32_t grpc_requested);

} // namespace muster
