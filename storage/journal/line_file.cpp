#include "storage/journal/line_file.hpp"

#include <cerrno>
#include <system_error>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "storage/descriptors/descriptor_reserve.hpp"
#include "storage/free_space.hpp"

namespace muster::storage {

namespace {

/// Returns as many whole lines as fit into `room`, but at least one.
std::string_view lines_within(std::string_view lines, std::uint64_t room) {
  if (lines.size() <= room)
    return lines;
  const auto fitting = lines.substr(0, static_cast<std::size_t>(room));
  auto end = fitting.rfind('\n');
  if (end == fitting.npos)
    end = lines.find('\n');
  return lines.substr(0, end == lines.npos ? end : end + 1);
}

} // namespace

std::unexpected<error> line_file::failed(std::string_view subject) const {
  const auto why = errno;
  return fail(why == ENOSPC ? errc::resource_exhausted : errc::internal,
              "cannot " + std::string(subject) + " " + options_.path.string()
                  + ": " + std::generic_category().message(why));
}

std::filesystem::path line_file::numbered(std::uint32_t number) const {
  auto name = options_.path;
  if (number != 0)
    name += "." + std::to_string(number);
  return name;
}

void line_file::close() {
  if (file_ >= 0)
    ::close(file_);
  file_ = -1;
}

result<void> line_file::open() {
  const descriptor_reserve at_hand;
  std::error_code ec;
  if (options_.path.has_parent_path())
    std::filesystem::create_directories(options_.path.parent_path(), ec);
  constexpr int owner_only = 0600;
  file_ = ::open(options_.path.c_str(),
                 O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, owner_only);
  struct stat now {};
  if (file_ < 0 || ::fstat(file_, &now) != 0)
    return failed("open");
  size_ = static_cast<std::uint64_t>(now.st_size);
  return {};
}

/// Whether the path still refers to the open file.
bool line_file::is_in_place() const {
  struct stat here {};
  struct stat named {};
  return ::fstat(file_, &here) == 0
         && ::stat(options_.path.c_str(), &named) == 0
         && here.st_ino == named.st_ino && here.st_dev == named.st_dev;
}

result<void> line_file::turn() {
  close();
  std::error_code ec;
  for (auto older = options_.files_max - 1; older > 0; --older)
    std::filesystem::rename(numbered(older - 1), numbered(older), ec);
  if (options_.files_max <= 1)
    std::filesystem::remove(options_.path, ec);
  return open();
}

result<void> line_file::append(std::string_view piece) {
  const auto before = size_;
  while (!piece.empty()) {
    const auto n = ::write(file_, piece.data(), piece.size());
    if (n < 0 && errno == EINTR)
      continue;
    if (n <= 0) {
      auto why = failed("write");
      // A partial line would corrupt the next one.
      if (::ftruncate(file_, static_cast<off_t>(before)) == 0)
        size_ = before;
      close();
      return why;
    }
    size_ += static_cast<std::uint64_t>(n);
    piece.remove_prefix(static_cast<std::size_t>(n));
  }
  return {};
}

result<void> line_file::write(std::string_view lines) {
  if (file_ >= 0 && !is_in_place())
    close();
  if (file_ < 0)
    MUSTER_TRY(open());
  MUSTER_TRY(check_free_space(options_.path.parent_path()));
  while (!lines.empty()) {
    const auto room =
        options_.bytes_max > size_ ? options_.bytes_max - size_ : 0;
    const auto piece = lines_within(lines, room);
    if (piece.size() > room && size_ != 0) {
      MUSTER_TRY(turn());
      // A failed rename must not let the file grow without limit.
      if (size_ != 0)
        return fail(errc::internal, "cannot move " + options_.path.string());
      continue;
    }
    MUSTER_TRY(append(piece));
    lines.remove_prefix(piece.size());
  }
  return {};
}

} // namespace muster::storage
