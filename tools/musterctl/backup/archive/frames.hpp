#pragma once

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"

/// The archive file format: a header line with the format version, the frames,
/// and an empty frame as the end marker. A frame is
///
///     length(4) checksum(4) bytes(length) checksum(4)
///
/// Numbers are big endian. Each checksum is the CRC-32C of all preceding
/// lengths and bytes. This detects missing and reordered frames, and detects a
/// corrupt length before memory is allocated for it. Errors name the file.
namespace muster::archive {

/// The most that protobuf can parse. A single row can be 1 GiB.
inline constexpr std::size_t frame_bytes_max = 0x7FFF'FFFF;

/// An archive gets the oldest format that can hold it.
inline constexpr unsigned plain_format = 1;
inline constexpr unsigned encrypted_format = 2;

struct file_closer {
  void operator()(std::FILE* file) const noexcept { std::fclose(file); }
};
using open_file = std::unique_ptr<std::FILE, file_closer>;

/// Writes an archive to a temporary file that only its owner can read. Unless
/// `finish` succeeds or the process is killed, the destructor removes the file.
class frame_writer {
public:
  /// Fails with `already_exists` instead of replacing an existing file.
  static result<frame_writer> create(const std::filesystem::path& path);
  frame_writer(frame_writer&&) noexcept = default;
  ~frame_writer();

  /// Writes the header line, which must precede the frames.
  result<void> begin(unsigned format);
  result<void> add(std::string_view bytes);
  /// Renames the file. After success, the archive survives a power failure.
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

/// Reads an archive. A corrupt or truncated file causes `data_loss`.
class frame_reader {
public:
  /// Rejects a file that is not an archive or has a newer format.
  static result<frame_reader> open(const std::filesystem::path& path);

  unsigned format() const noexcept { return format_; }
  /// The result is valid until the next call.
  result<std::string_view> next();
  /// Checks that the end marker comes next and that nothing follows it.
  result<void> finish();
  /// Builds the error for a frame with invalid content.
  std::unexpected<error> damaged(const std::string& why) const;

private:
  frame_reader() = default;
  result<std::string_view> get_checked(std::size_t length);

  std::filesystem::path path_;
  open_file file_;
  unsigned format_ = 0;
  std::uint64_t size_ = 0, offset_ = 0;
  std::uint32_t checksum_ = 0;
  std::string buffer_;
};

/// Makes the directory's entries durable.
result<void> sync_directory(const std::filesystem::path& directory);

/// Builds the error "PATH: WHAT: " followed by the text for `errno`.
std::unexpected<error> system_failure(const std::filesystem::path& path,
                                      const char* subject);

} // namespace muster::archive
