#include "actors/node/debug/code_map.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <filesystem>
#include <string_view>
#include <system_error>

#include <link.h>

#include <absl/debugging/symbolize.h>
#include <fmt/format.h>

namespace muster::debug {

namespace {

std::span<const ElfW(Phdr)> headers_of(const dl_phdr_info& file) {
  return {file.dlpi_phdr, file.dlpi_phnum};
}

std::string build_id_of(const dl_phdr_info& file) {
  const auto padded = [](std::size_t size) { return (size + 3) / 4 * 4; };
  for (const auto& header : headers_of(file)) {
    if (header.p_type != PT_NOTE)
      continue;
    const auto* notes =
        reinterpret_cast<const unsigned char*>(file.dlpi_addr + header.p_vaddr);
    for (std::size_t at = 0; at + sizeof(ElfW(Nhdr)) <= header.p_memsz;) {
      const auto& note = *reinterpret_cast<const ElfW(Nhdr)*>(notes + at);
      const auto value_at = at + sizeof note + padded(note.n_namesz);
      at = value_at + padded(note.n_descsz);
      if (note.n_type != NT_GNU_BUILD_ID || at > header.p_memsz)
        continue;
      std::string digits;
      for (const unsigned byte : std::span(notes + value_at, note.n_descsz))
        digits += fmt::format("{:02x}", byte);
      return digits;
    }
  }
  return {};
}

int add_segments(dl_phdr_info* file, std::size_t /*size*/, void* target) {
  auto& segments = *static_cast<std::vector<code_map::segment>*>(target);
  std::string path = file->dlpi_name;
  std::error_code ignored;
  if (path.empty())
    path = std::filesystem::read_symlink("/proc/self/exe", ignored);
  // An upgrade has replaced the program.
  if (constexpr std::string_view mark = " (deleted)"; path.ends_with(mark))
    path.resize(path.size() - mark.size());
  for (const auto& header : headers_of(*file)) {
    if (header.p_type != PT_LOAD || (header.p_flags & PF_X) == 0)
      continue;
    // pprof expects whole pages, as the kernel maps them.
    const auto in_page = header.p_vaddr % 4'096;
    const auto begin = file->dlpi_addr + header.p_vaddr;
    segments.push_back({begin - in_page, begin + header.p_memsz,
                        file->dlpi_addr, header.p_offset - in_page, path,
                        build_id_of(*file)});
  }
  return 0;
}

} // namespace

code_map::code_map() {
  ::dl_iterate_phdr(&add_segments, &segments_);
}

const code_map::segment* code_map::find(std::uintptr_t address) const {
  const auto found = std::ranges::find_if(segments_, [&](const segment& each) {
    return each.begin <= address && address < each.end;
  });
  return found != segments_.end() ? &*found : nullptr;
}

std::string code_map::location_of(std::uintptr_t address) const {
  const auto* code = find(address);
  // A failed walk can take any data for an address, and that must not be shown.
  if (code == nullptr)
    return "unknown";
  return fmt::format("{}+{:#x}", code->path.substr(code->path.rfind('/') + 1),
                     address - code->load_address);
}

std::string code_map::text() const {
  std::string lines;
  for (const auto& each : segments_)
    lines += fmt::format("{:x}-{:x} r-xp {} (@{:x}) {}\n", each.begin, each.end,
                         each.path, each.file_offset, each.build_id);
  return lines;
}

function_names look_up_names(std::span<const std::uintptr_t> addresses,
                             std::chrono::steady_clock::time_point deadline) {
  function_names names;
  for (const auto address : addresses) {
    if (std::chrono::steady_clock::now() >= deadline)
      break;
    const auto [entry, is_new] = names.try_emplace(address);
    std::array<char, 256> name{};
    if (is_new
        && absl::Symbolize(reinterpret_cast<const void*>(address), name.data(),
                           static_cast<int>(name.size())))
      entry->second = name.data();
  }
  return names;
}

} // namespace muster::debug
