#pragma once

#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"

/// Snapshots as files: a gzip of a tar of `meta.json`, `state.bin` and their
/// sums.
namespace muster::consul::v1 {

/// `resource_exhausted` if it would be too large to be restored.
result<std::string> pack_snapshot(std::string_view meta,
                                  std::string_view state);

/// Its state. `data_loss` with the cause if the file is not whole.
result<std::string> unpack_snapshot(std::string_view file);

} // namespace muster::consul::v1
