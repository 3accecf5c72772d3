#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/result.hpp"

/// ZIP archives in memory. Entry names are never used as paths on this machine.
/// These functions are slow, so call them on any thread except an I/O thread.
namespace muster::common {

struct zip_entry {
  std::string name; ///< UTF-8, with `/` between folders
  std::string content;
};

struct zip_limits {
  std::size_t entries_max = 250'000;
  /// The total size, counted while unpacking regardless of what the headers
  /// claim.
  std::size_t bytes_max = 128U << 20U;
};

/// Returns the files in order, without folder entries. Names that are not UTF-8
/// are read as GBK or CP437. Fails with `invalid_argument` and the cause for a
/// corrupt, encrypted or duplicate entry, a link, or an exceeded limit.
result<std::vector<zip_entry>> read_zip(std::string_view bytes,
                                        const zip_limits& limits = {});

result<std::string> write_zip(std::span<const zip_entry> files);

} // namespace muster::common
