#include "tools/musterctl/io/contents.hpp"

#include <algorithm>
#include <array>
#include <cstdio>

#include <fcntl.h>
#include <unistd.h>

#include "tools/musterctl/backup/archive/frames.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl {

using archive::open_file;
using archive::system_failure;

result<std::string> read_file(const std::string& path) {
  const auto is_input = path.empty() || path == "-";
  const open_file opened(is_input ? nullptr : std::fopen(path.c_str(), "rbe"));
  auto* from = is_input ? stdin : opened.get();
  if (from == nullptr)
    return system_failure(path, "cannot be opened");
  std::string out;
  std::array<char, 64U << 10U> part{};
  while (const auto got = std::fread(part.data(), 1, part.size(), from)) {
    out.append(part.data(), got);
    if (out.size() > file_bytes_max)
      return fail(errc::out_of_range, path + " is larger than 256 MiB");
  }
  if (std::ferror(from) != 0)
    return system_failure(path, "cannot be read");
  return out;
}

result<void> write_file(const std::string& path, const std::string& bytes) {
  const auto made =
      ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (made < 0)
    return system_failure(path, "cannot be created");
  const open_file to(fdopen(made, "wb"));
  if (to && std::fwrite(bytes.data(), 1, bytes.size(), to.get()) == bytes.size()
      && std::fflush(to.get()) == 0 && fsync(made) == 0)
    return {};
  const auto why = system_failure(path, "cannot be written");
  unlink(path.c_str());
  return why;
}

std::string for_output(std::string_view text) {
  if (isatty(STDOUT_FILENO) == 0)
    return std::string{text};
  std::string out;
  while (!text.empty()) {
    const auto piece = text.substr(0, text.find_first_of("\t\n"));
    out += printable(piece.substr(0, piece.find_last_not_of('\r') + 1));
    out += piece.size() < text.size() ? text[piece.size()] : '\n';
    text.remove_prefix(std::min(piece.size() + 1, text.size()));
  }
  return out;
}

} // namespace muster::ctl
