#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/result.hpp"

/// ZIP archives in memory: no name in one is ever a path of this machine.
/// Any thread but an io thread, for they take their time.
namespace muster::common {

struct zip_entry {
  std::string name; ///< UTF-8, with `/` between folders
  std::string content;
};

struct zip_limits {
  std::size_t entries_max = 250'000;
  /// Of all contents; counted as they are unpacked, whatever headers say.
  std::size_t bytes_max = 128U << 20U;
};

/// The files, in their order, without the entries of folders. Names that are no
/// UTF-8 are read as GBK or CP437. `invalid_argument` with the cause for what
/// is damaged, encrypted, a link, there twice or beyond a limit.
result<std::vector<zip_entry>> read_zip(std::string_view bytes,
                                        const zip_limits& limits = {});

result<std::string> write_zip(std::span<const zip_entry> files);

} // namespace muster::common
