#include "tools/agent/config/files.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <system_error>

namespace muster::agent::conf {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t file_bytes_max = std::size_t{8} << 20;

[[noreturn]] void refuse_path(const fs::path& path, std::error_code cause) {
  throw invalid_config{path.string() + ": cannot be read: " + cause.message()};
}

std::optional<format> format_of(const fs::path& path) {
  if (path.native().ends_with(".json"))
    return format::json;
  if (path.native().ends_with(".hcl"))
    return format::hcl;
  return std::nullopt;
}

std::string read_bytes(const fs::path& path) {
  std::ifstream file(path, std::ios::binary);
  std::string bytes;
  for (std::array<char, 4096> chunk{}; file;) {
    file.read(chunk.data(), chunk.size());
    bytes.append(chunk.data(), static_cast<std::size_t>(file.gcount()));
    if (bytes.size() > file_bytes_max)
      throw invalid_config{path.string() + ": is larger than 8 MiB"};
  }
  if (!file.eof())
    refuse_path(path, {errno, std::generic_category()});
  return bytes;
}

void read_file(const fs::path& path, std::optional<format> syntax,
               sources& into) {
  if (syntax)
    into.documents.push_back(
        parse_document(read_bytes(path), *syntax, path.string()));
  else
    into.skipped_files.push_back(
        path.string()
        + ": skipped, because the file's name does not end in .hcl or .json");
}

} // namespace

void read_path(const std::string& path, std::optional<format> forced,
               sources& into) {
  std::error_code fault;
  const bool is_directory = fs::is_directory(path, fault);
  if (fault)
    refuse_path(path, fault);
  if (!is_directory)
    return read_file(path, forced ? forced : format_of(path), into);

  std::vector<fs::path> entries;
  for (fs::directory_iterator entry(path, fault), end; !fault && entry != end;
       entry.increment(fault))
    entries.push_back(entry->path());
  if (fault)
    refuse_path(path, fault);
  std::ranges::sort(entries);
  for (const auto& entry : entries) {
    // Consul goes by the extension of a link's target. A broken link is an
    // error, because skipping it would deregister its services.
    const auto target = fs::canonical(entry, fault);
    const bool is_file = !fault && fs::is_regular_file(target, fault);
    if (fault)
      refuse_path(entry, fault);
    if (is_file)
      read_file(entry, forced ? forced : format_of(target), into);
  }
}

} // namespace muster::agent::conf
