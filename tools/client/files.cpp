#include "tools/client/files.hpp"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <system_error>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

namespace muster::sdk {

namespace {

bool write_all(int file, std::string_view bytes) {
  while (!bytes.empty()) {
    const auto written = ::write(file, bytes.data(), bytes.size());
    if (written < 0 && errno != EINTR)
      return false;
    bytes.remove_prefix(written < 0 ? 0 : static_cast<std::size_t>(written));
  }
  return true;
}

/// A program that could read the old file must be able to read the new one.
bool copy_access(const std::filesystem::path& from, int to) {
  struct stat old {};
  if (::stat(from.c_str(), &old) != 0)
    return true;
  return ::fchown(to, old.st_uid, old.st_gid) == 0
         && ::fchmod(to, old.st_mode & ACCESSPERMS) == 0;
}

} // namespace

std::optional<std::string> read_whole_file(const std::filesystem::path& path) {
  if (!std::filesystem::exists(path))
    return std::nullopt;
  if (!std::filesystem::is_regular_file(path))
    throw std::system_error(std::make_error_code(std::errc::invalid_argument),
                            path.string() + " is not a regular file");
  std::ifstream file(path, std::ios::binary);
  if (!file)
    throw std::system_error(errno, std::generic_category(), path.string());
  return std::string(std::istreambuf_iterator<char>(file), {});
}

void replace_file(const std::filesystem::path& path, std::string_view bytes) {
  const auto real =
      std::filesystem::weakly_canonical(std::filesystem::absolute(path));
  auto temporary =
      (real.parent_path() / ('.' + real.filename().string())).string()
      + ".XXXXXX";
  const int file = ::mkostemp(temporary.data(), O_CLOEXEC);
  const bool is_done = file >= 0 && write_all(file, bytes)
                       && copy_access(real, file) && ::fsync(file) == 0
                       && std::rename(temporary.c_str(), real.c_str()) == 0;
  const int cause = errno;
  if (file >= 0)
    ::close(file);
  if (is_done)
    return;
  if (file >= 0)
    ::unlink(temporary.c_str());
  throw std::system_error(cause, std::generic_category(),
                          "cannot replace " + path.string());
}

} // namespace muster::sdk
