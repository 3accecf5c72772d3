#pragma once

#include <cstdint>
#include <filesystem>
#include <string_view>
#include <utility>

#include "actors/core/audit/ports.hpp"

namespace muster::storage {

struct line_file_options {
  std::filesystem::path path;
  std::uint64_t bytes_max = std::uint64_t{100} << 20;
  /// Files that are kept, the current one included; at least 1.
  std::uint32_t files_max = 10;
};

/// The audit log's text file, never synced and rotated when full: `path` is the
/// newest file and `path.1` the one before. Another program may move it away.
///
/// One thread owns it. The first write creates the file and its directory.
class line_file final : public audit::line_sink {
public:
  explicit line_file(line_file_options options)
      : options_(std::move(options)) {}
  ~line_file() override { close(); }
  line_file(const line_file&) = delete;
  line_file& operator=(const line_file&) = delete;

  result<void> write(std::string_view lines) override;

private:
  result<void> open();
  bool is_in_place() const;
  result<void> turn();
  result<void> append(std::string_view piece);
  void close();
  std::filesystem::path numbered(std::uint32_t number) const;
  std::unexpected<error> failed(std::string_view subject) const;

  const line_file_options options_;
  int file_ = -1;
  std::uint64_t size_ = 0;
};

} // namespace muster::storage
