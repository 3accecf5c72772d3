#include "tools/musterctl/backup/archive/frames.hpp"

#include <array>
#include <cerrno>
#include <cstdlib>
#include <system_error>

#include <fcntl.h>
#include <unistd.h>

#include "actors/core/base/crc32c.hpp"
#include "actors/core/base/text.hpp"

namespace muster::archive {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view first_words = "muster archive ";
constexpr std::size_t number_bytes = 4;

std::string bytes_of(std::uint32_t number) {
  return {static_cast<char>(number >> 24), static_cast<char>(number >> 16),
          static_cast<char>(number >> 8), static_cast<char>(number)};
}

std::uint32_t number_of(std::string_view bytes) {
  std::uint32_t out = 0;
  for (const char each : bytes)
    out = out << 8 | static_cast<unsigned char>(each);
  return out;
}

/// Returns 0 if `line` is not an archive header.
unsigned format_in(std::string_view line) {
  if (!line.starts_with(first_words) || !line.ends_with('\n'))
    return 0;
  line.remove_prefix(first_words.size());
  line.remove_suffix(1);
  return parse_number<unsigned>(line).value_or(0);
}

result<void> check_free(const fs::path& path) {
  std::error_code unknown;
  if (fs::exists(fs::symlink_status(path, unknown)))
    return fail(errc::already_exists,
                path.string() + " already exists; choose another name");
  return {};
}

} // namespace

std::unexpected<error> system_failure(const fs::path& path,
                                      const char* subject) {
  const auto why = std::generic_category().message(errno);
  return fail(errc::internal, path.string() + ": " + subject + ": " + why);
}

result<void> sync_directory(const fs::path& directory) {
  const open_file opened(std::fopen(directory.c_str(), "re"));
  if (!opened || ::fsync(::fileno(opened.get())) != 0)
    return system_failure(directory, "cannot sync");
  return {};
}

result<frame_writer> frame_writer::create(const fs::path& path) {
  if (!path.has_filename())
    return fail(errc::invalid_argument,
                "'" + path.string() + "' is not a file name");
  MUSTER_TRY(check_free(path));
  frame_writer out;
  out.path_ = path;
  out.temporary_ = path.string() + ".partial-XXXXXX";
  const int descriptor = ::mkostemp(out.temporary_.data(), O_CLOEXEC);
  if (descriptor >= 0)
    out.file_.reset(::fdopen(descriptor, "w"));
  if (!out.file_)
    return system_failure(path, "cannot create");
  return out;
}

result<void> frame_writer::begin(unsigned format) {
  if (!put(std::string(first_words) + std::to_string(format) + '\n'))
    return system_failure(path_, "cannot write");
  return {};
}

frame_writer::~frame_writer() {
  if (file_)
    ::unlink(temporary_.c_str());
}

bool frame_writer::put(std::string_view bytes) {
  return std::fwrite(bytes.data(), 1, bytes.size(), file_.get())
         == bytes.size();
}

bool frame_writer::put_checked(std::string_view bytes) {
  checksum_ = crc32c(bytes, checksum_);
  return put(bytes) && put(bytes_of(checksum_));
}

result<void> frame_writer::add(std::string_view bytes) {
  if (!put_checked(bytes_of(static_cast<std::uint32_t>(bytes.size())))
      || !put_checked(bytes))
    return system_failure(path_, "cannot write");
  return {};
}

result<void> frame_writer::finish() {
  MUSTER_TRY(add(""));
  if (std::fflush(file_.get()) != 0 || ::fsync(::fileno(file_.get())) != 0)
    return system_failure(path_, "cannot write");
  MUSTER_TRY(check_free(path_));
  if (std::rename(temporary_.c_str(), path_.c_str()) != 0)
    return system_failure(temporary_, "cannot rename");
  file_.reset();
  return sync_directory(path_.parent_path() / ".");
}

result<frame_reader> frame_reader::open(const fs::path& path) {
  frame_reader out;
  out.path_ = path;
  std::error_code problem;
  out.size_ = fs::file_size(path, problem);
  if (problem)
    return fail(errc::invalid_argument,
                path.string()
                    + ": cannot be read as a file: " + problem.message());
  out.file_.reset(std::fopen(path.c_str(), "re"));
  if (!out.file_)
    return system_failure(path, "cannot open");
  constexpr int line_bytes_max = 32;
  std::array<char, line_bytes_max> room{};
  const char* got = std::fgets(room.data(), line_bytes_max, out.file_.get());
  const std::string_view line = got != nullptr ? got : "";
  const auto found = format_in(line);
  if (found == 0)
    return fail(errc::invalid_argument,
                path.string() + " is not a Muster backup archive");
  if (found > encrypted_format)
    return fail(errc::failed_precondition,
                path.string() + " has format " + std::to_string(found)
                    + ", which needs a newer musterctl");
  out.format_ = found;
  out.offset_ = line.size();
  return out;
}

std::unexpected<error> frame_reader::damaged(const std::string& why) const {
  return fail(errc::data_loss, path_.string() + " is damaged: " + why
                                   + " (read up to byte "
                                   + std::to_string(offset_) + ")");
}

result<std::string_view> frame_reader::get_checked(std::size_t length) {
  const auto wanted = length + number_bytes;
  if (offset_ + wanted > size_)
    return damaged("its end is missing");
  buffer_.resize(wanted);
  if (std::fread(buffer_.data(), 1, wanted, file_.get()) != wanted)
    return std::feof(file_.get()) != 0 ? damaged("its end is missing")
                                       : system_failure(path_, "cannot read");
  offset_ += wanted;
  const std::string_view all = buffer_;
  checksum_ = crc32c(all.substr(0, length), checksum_);
  if (checksum_ != number_of(all.substr(length)))
    return damaged("a checksum is wrong");
  return all.substr(0, length);
}

result<std::string_view> frame_reader::next() {
  auto length = get_checked(number_bytes);
  MUSTER_TRY(length);
  if (number_of(*length) > frame_bytes_max)
    return damaged("a frame is too long");
  return get_checked(number_of(*length));
}

result<void> frame_reader::finish() {
  const auto mark = next();
  MUSTER_TRY(mark);
  if (!mark->empty() || offset_ != size_)
    return damaged("there is data after its end");
  return {};
}

} // namespace muster::archive
