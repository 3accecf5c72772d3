#pragma once

#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"

/// Snapshot files: a gzipped tar of `meta.json`, `state.bin` and checksums.
namespace muster::consul::v1 {

/// Fails with `resource_exhausted` if the file would be too large to restore.
result<std::string> pack_snapshot(std::string_view meta,
                                  std::string_view state);

/// Returns the state. A damaged file fails with `data_loss` and the cause.
result<std::string> unpack_snapshot(std::string_view file);

} // namespace muster::consul::v1
