#pragma once

#include <chrono>
#include <cstdint>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

/// Relates addresses in this process to its program, libraries and functions.
namespace muster::debug {

using function_names = std::unordered_map<std::uintptr_t, std::string>;

/// The executable segments of the loaded files. It does not read the files.
class code_map {
public:
  struct segment {
    std::uintptr_t begin = 0;
    std::uintptr_t end = 0;
    std::uintptr_t load_address = 0; ///< of the file
    std::uintptr_t file_offset = 0;
    std::string path;
    std::string build_id; ///< in hex; empty if the file has none
  };

  code_map();

  /// Null if the address is not in code.
  const segment* find(std::uintptr_t address) const;
  /// `musterd+0x1234`, with the address that `addr2line` takes.
  std::string location_of(std::uintptr_t address) const;
  /// One line for each segment with its build ID, in a format that pprof reads.
  std::string text() const;

private:
  std::vector<segment> segments_;
};

/// Looks up the addresses in order until the deadline. A stripped file yields
/// few names. This reads the files, so it blocks if their disk hangs.
function_names look_up_names(std::span<const std::uintptr_t> addresses,
                             std::chrono::steady_clock::time_point deadline);

} // namespace muster::debug
