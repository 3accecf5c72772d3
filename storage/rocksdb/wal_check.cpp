#include "storage/rocksdb/wal_check.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/base/crc32c.hpp"
#include "storage/rocksdb/database.hpp"
#include "storage/rocksdb/wal_file_system.hpp"

namespace muster::storage {
namespace {

constexpr std::size_t block = 32 << 10;
/// crc(4, little endian) length(2, little endian) type(1)
constexpr std::size_t head = 7;
enum record_type : unsigned char { full = 1, first = 2, middle = 3, last = 4 };

unsigned char byte_at(std::string_view data, std::size_t at) {
  return static_cast<unsigned char>(data[at]);
}

std::size_t length_at(std::string_view data, std::size_t at) {
  return byte_at(data, at + 4) + (std::size_t{byte_at(data, at + 5)} << 8);
}

/// The difference between the stored and the actual checksum of a record.
std::uint32_t syndrome_at(std::string_view data, std::size_t at) {
  std::uint32_t stored = 0;
  for (std::size_t i = 4; i-- > 0;)
    stored = (stored << 8) | byte_at(data, at + i);
  return std::rotl(stored - 0xa282ead8U, 15)
         ^ crc32c(data.substr(at + 6, 1 + length_at(data, at)));
}

/// Length, head included, of a sound physical record at `at`; else 0.
std::size_t record_at(std::string_view data, std::size_t at) {
  const auto left = std::min(data.size(), at / block * block + block) - at;
  if (left < head)
    return 0;
  const auto type = byte_at(data, at + 6);
  if (type < full || type > last)
    return 0;
  const auto length = length_at(data, at);
  if (head + length > left)
    return 0;
  return syndrome_at(data, at) == 0 ? head + length : 0;
}

struct scan_end {
  /// Behind the last complete logical record.
  std::size_t whole = 0;
  /// Where the sound records end.
  std::size_t sound = 0;
};

scan_end scan(std::string_view data) {
  scan_end end;
  bool open = false;
  std::size_t at = 0;
  while (at < data.size()) {
    if (block - at % block < head) {
      at += block - at % block;
      continue;
    }
    const auto length = record_at(data, at);
    if (length == 0)
      break;
    const auto type = byte_at(data, at + 6);
    if ((type == full || type == first) == open)
      break;
    open = type == first || type == middle;
    at += length;
    end.sound = at;
    if (!open)
      end.whole = at;
  }
  return end;
}

/// Whether a logical record begins anywhere at or behind `at`.
bool begins_behind(std::string_view data, std::size_t at) {
  for (; at + head <= data.size(); ++at) {
    const auto type = byte_at(data, at + 6);
    if ((type == full || type == first) && record_at(data, at) != 0)
      return true;
  }
  return false;
}

/// Flips a bit of the record at `at`, and keeps that only if the record is then
/// sound. A run of zeros is the mark of a torn write, not of a flipped bit.
bool try_flip(std::string& data, std::size_t at, std::size_t bit) {
  constexpr std::array<char, 32> zeros{};
  const auto flip = [&byte = data[at + bit / 8], bit] {
    byte = static_cast<char>(byte ^ (1 << (bit % 8)));
  };
  flip();
  const auto record = std::string_view{data}.substr(at, record_at(data, at));
  if (!record.empty()
      && !record.contains(std::string_view{zeros.data(), zeros.size()}))
    return true;
  flip();
  return false;
}

/// Corrects the first record that is not sound, if one bit is wrong.
bool correct_next(std::string& data) {
  auto at = scan(data).sound;
  if (block - at % block < head)
    at += block - at % block;
  if (at + head > data.size() || record_at(data, at) != 0)
    return false;
  for (std::size_t bit = 0; bit < 8 * head; ++bit)
    if (try_flip(data, at, bit))
      return true;
  const auto size = head + length_at(data, at);
  if (at + size > data.size())
    return false;
  // A wrong bit changes a CRC by a value that depends only on how many bits
  // follow it.
  const auto syndrome = syndrome_at(data, at);
  std::uint32_t change = 1;
  for (auto bit = 8 * size; bit-- > 8 * head;) {
    change = (change >> 1U) ^ ((change & 1U) != 0 ? 0x82f63b78U : 0);
    if (change == syndrome)
      return try_flip(data, at, bit);
  }
  return false;
}

result<std::string> read_all(rocksdb::FileSystem& files,
                             const std::string& path) {
  std::string data;
  const auto status = rocksdb::ReadFileToString(&files, path, &data);
  if (!status.ok())
    return failed(status, "read " + path);
  return data;
}

std::unexpected<error> damaged_wal(const std::string& path, std::size_t at) {
  return fail(errc::data_loss, path + ": damaged at offset "
                                 + std::to_string(at)
                                 + ", before acknowledged records; replace "
                                   "this member's disk or restore a backup");
}

/// Cuts the torn end off, so that RocksDB and later checks find a clean file.
/// Only a file's own handle can do that: RocksDB's file system for the machine
/// has no `Truncate` by name.
result<void> cut(rocksdb::FileSystem& files, const std::string& path,
                 std::size_t size) {
  rocksdb::FileOptions options;
  // A file that is written through a mapping takes the order and does nothing.
  options.use_mmap_writes = false;
  std::unique_ptr<rocksdb::FSWritableFile> file;
  rocksdb::IOStatus status
    = files.ReopenWritableFile(path, options, &file, nullptr);
  if (status.ok())
    status = file->Truncate(size, {}, nullptr);
  if (status.ok())
    status = file->Fsync({}, nullptr);
  if (status.ok())
    status = file->Close({}, nullptr);
  std::uint64_t left = 0;
  if (status.ok())
    status = files.GetFileSize(path, {}, &left, nullptr);
  if (!status.ok())
    return failed(status, "truncate " + path);
  if (left != size)
    return fail(errc::internal, "cannot truncate " + path + " to "
                                  + std::to_string(size) + " bytes: it has "
                                  + std::to_string(left));
  return {};
}

/// The logs by number, which is the order of writing.
result<std::map<std::uint64_t, std::string>>
find_logs(rocksdb::FileSystem& files, const std::filesystem::path& directory) {
  std::vector<std::string> names;
  const auto status
    = files.GetChildren(directory.string(), {}, &names, nullptr);
  if (!status.ok())
    return failed(status, "list " + directory.string());
  std::map<std::uint64_t, std::string> logs;
  for (const auto& name : names)
    if (const auto number = wal_number(name))
      logs.emplace(*number, (directory / name).string());
  return logs;
}

struct torn_file {
  std::string path;
  std::size_t whole;
};

} // namespace

result<std::vector<std::string>>
correct_flipped_bits(rocksdb::FileSystem& files,
                     const std::filesystem::path& directory) {
  // A file with more flipped bits than this is not worth trusting.
  constexpr int corrections_max = 16;
  std::vector<std::string> names;
  std::vector<std::string> corrected;
  if (!files.FileExists(directory.string(), {}, nullptr).ok())
    return corrected;
  auto status = files.GetChildren(directory.string(), {}, &names, nullptr);
  if (!status.ok())
    return failed(status, "list " + directory.string());
  for (const auto& name : names) {
    if (!wal_number(name) && !name.starts_with("MANIFEST-"))
      continue;
    const auto path = (directory / name).string();
    auto data = read_all(files, path);
    MUSTER_TRY(data);
    int corrections = 0;
    while (corrections < corrections_max && correct_next(*data))
      ++corrections;
    if (corrections == 0)
      continue;
    const auto temporary = (directory / "corrected").string();
    status = rocksdb::WriteStringToFile(&files, *data, temporary, true);
    if (status.ok())
      status = files.RenameFile(temporary, path, {}, nullptr);
    if (!status.ok())
      return failed(status, "correct a flipped bit in " + path);
    corrected.push_back(path);
  }
  return corrected;
}

result<void> check_wal_files(rocksdb::FileSystem& files,
                             const std::filesystem::path& directory,
                             bool cuts_torn_end) {
  if (!files.FileExists(directory.string(), {}, nullptr).ok())
    return {};
  const auto logs = find_logs(files, directory);
  if (!logs)
    return std::unexpected(logs.error());
  std::optional<torn_file> torn;
  for (const auto& [_, path] : *logs) {
    const auto data = read_all(files, path);
    if (!data)
      return std::unexpected(data.error());
    const auto end = scan(*data);
    if (torn && end.sound > 0)
      return damaged_wal(torn->path, torn->whole);
    if (begins_behind(*data, end.sound))
      return damaged_wal(path, end.sound);
    // Zeros behind the last record are only the space made ahead.
    if (data->find_first_not_of('\0', end.whole) != std::string::npos)
      torn = {path, end.whole};
  }
  return torn && cuts_torn_end ? cut(files, torn->path, torn->whole) : result<void>{};
}

} // namespace muster::storage
