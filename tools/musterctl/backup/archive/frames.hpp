#pragma once

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"

/// An archive as a file: a first line with the format, frames, and an empty
/// frame as the end mark. A frame is
///
///     length(4) checksum(4) bytes(length) checksum(4)
///
/// Numbers are big endian. Each checksum is the CRC-32C of all lengths and
/// bytes before it, so a frame that is missing or in another place is found,
/// and a damaged length before memory is taken for it. Errors name the file.
namespace muster::archive {

/// What protobuf can parse; one row may have a GiB.
inline constexpr std::size_t frame_bytes_max = 0x7FFF'FFFF;

struct file_closer {
  void operator()(std::FILE* file) const noexcept { std::fclose(file); }
};
using open_file = std::unique_ptr<std::FILE, file_closer>;

/// Writes under a temporary name, for the owner only. Without `finish` nothing
/// is left, unless the process is killed.
class frame_writer {
public:
  /// `already_exists`: an archive never takes the place of another file.
  static result<frame_writer> create(const std::filesystem::path& path);
  frame_writer(frame_writer&&) noexcept = default;
  ~frame_writer();

  result<void> add(std::string_view bytes);
  /// Once it has succeeded the file has its name, also after a power cut.
  result<void> finish();

private:
  frame_writer() = default;
  bool put(std::string_view bytes);
  bool put_checked(std::string_view bytes);

  std::filesystem::path path_;
  std::string temporary_;
  open_file file_;
  std::uint32_t checksum_ = 0;
};

/// `data_loss` for a file that is damaged or cut off.
class frame_reader {
public:
  /// Refuses what is no archive, or of a newer format.
  static result<frame_reader> open(const std::filesystem::path& path);

  /// Valid until the next call.
  result<std::string_view> next();
  /// The end mark comes next, and nothing behind it.
  result<void> finish();
  /// For frames whose content cannot be.
  std::unexpected<error> damaged(const std::string& why) const;

private:
  frame_reader() = default;
  result<std::string_view> get_checked(std::size_t length);

  std::filesystem::path path_;
  open_file file_;
  std::uint64_t size_ = 0, offset_ = 0;
  std::uint32_t checksum_ = 0;
  std::string buffer_;
};

/// Makes the names in it durable.
result<void> sync_directory(const std::filesystem::path& directory);

/// "PATH: WHAT: " and what `errno` says.
std::unexpected<error> system_failure(const std::filesystem::path& path,
                                      const char* what);

} // namespace muster::archive
