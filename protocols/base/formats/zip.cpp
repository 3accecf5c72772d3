#include "protocols/base/formats/zip.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>

#include <iconv.h>
#include <sys/stat.h>
#include <zip.h>

#include "actors/core/base/utf8.hpp"

namespace muster::common {

namespace {

struct release {
  void operator()(zip_t* it) const noexcept { zip_discard(it); }
  void operator()(zip_source_t* it) const noexcept { zip_source_free(it); }
  void operator()(zip_file_t* it) const noexcept { zip_fclose(it); }
};
template <class T>
using owned = std::unique_ptr<T, release>;

using chunk = std::array<char, 16U << 10U>;

std::unexpected<error> bad(std::string cause) {
  return fail(errc::invalid_argument, std::move(cause));
}

owned<zip_source_t> source_of(std::string_view bytes) {
  owned<zip_source_t> source(
      zip_source_buffer_create(bytes.data(), bytes.size(), 0, nullptr));
  if (!source)
    throw std::bad_alloc();
  return source;
}

result<owned<zip_t>> open_archive(zip_source_t* source, int flags) {
  zip_error_t problem;
  zip_error_init(&problem);
  owned<zip_t> archive(zip_open_from_source(source, flags, &problem));
  const std::string cause = zip_error_strerror(&problem);
  zip_error_fini(&problem);
  if (!archive)
    return bad("the file is not a ZIP archive or is truncated (" + cause + ")");
  // The archive has taken the caller's reference.
  zip_source_keep(source);
  return archive;
}

std::optional<std::string> decoded(std::string text, const char* code_page) {
  auto* converter = iconv_open("UTF-8", code_page);
  if (reinterpret_cast<std::intptr_t>(converter) == -1)
    return std::nullopt;
  std::string out(text.size() * 3, '\0');
  auto* from = text.data();
  auto* to = out.data();
  auto left = text.size();
  auto room = out.size();
  iconv(converter, &from, &left, &to, &room);
  iconv_close(converter);
  if (left != 0)
    return std::nullopt;
  out.resize(out.size() - room);
  return out;
}

/// Windows does not record its code page. In GBK, common Chinese characters are
/// two bytes of 0xA1 or above, where CP437 has few letters.
const char* code_page_of(const std::vector<std::string>& names) {
  std::ptrdiff_t chinese = 0;
  for (const auto& name : names) {
    if (is_utf8(name))
      continue;
    const auto at = [&](std::size_t i) {
      return static_cast<unsigned char>(name[i]);
    };
    for (std::size_t i = 0; i < name.size(); i += at(i) < 0x80 ? 1U : 2U)
      if (at(i) >= 0x80)
        chinese += at(i) >= 0xA1 && at(i + 1) >= 0xA1 ? 2 : -1;
  }
  return chinese > 0 ? "GBK" : "CP437";
}

result<std::vector<std::string>> names_in(zip_t* archive, std::size_t count) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < count; ++i) {
    const auto* name = zip_get_name(archive, i, ZIP_FL_ENC_RAW);
    if (name == nullptr)
      return bad(zip_strerror(archive));
    names.emplace_back(name);
  }
  const auto* code_page = code_page_of(names);
  for (auto& name : names) {
    if (!is_utf8(name)) {
      auto read = decoded(name, code_page);
      if (!read)
        return bad(to_utf8(name) + ": the name is not UTF-8, GBK or CP437");
      name = std::move(*read);
    }
    // Do this after decoding, because a GBK character's second byte may be a
    // backslash.
    std::ranges::replace(name, '\\', '/');
    if (name.starts_with("./"))
      name.erase(0, 2);
  }
  return names;
}

bool is_link(zip_t* archive, std::size_t index) {
  zip_uint8_t made_on = 0;
  zip_uint32_t mode = 0;
  zip_file_get_external_attributes(archive, index, 0, &made_on, &mode);
  return made_on == ZIP_OPSYS_UNIX && S_ISLNK(mode >> 16U);
}

/// Stops shortly after `bytes_max`.
result<std::string> content_of(zip_t* archive, std::size_t index,
                               std::size_t bytes_max) {
  if (is_link(archive, index))
    return bad("is a symbolic link; archive the file itself");
  const owned<zip_file_t> file(zip_fopen_index(archive, index, 0));
  if (!file)
    return bad(zip_strerror(archive));
  std::string out;
  chunk part;
  while (out.size() <= bytes_max) {
    const auto got = zip_fread(file.get(), part.data(), part.size());
    if (got < 0)
      return bad(zip_file_strerror(file.get()));
    if (got == 0)
      break;
    out.append(part.data(), static_cast<std::size_t>(got));
  }
  return out;
}

/// Overlapping entries would unpack the same bytes many times.
bool overlaps(zip_t* archive, std::size_t count, std::size_t bytes) {
  for (std::size_t i = 0; i < count; ++i) {
    zip_stat_t about;
    if (zip_stat_index(archive, i, 0, &about) != 0 || about.comp_size > bytes)
      return true;
    bytes -= about.comp_size;
  }
  return false;
}

bool add_entry(zip_t* archive, const zip_entry& file) {
  // For smaller files, setting up the compressor costs more than it saves.
  constexpr std::size_t deflated_from = 256;
  constexpr zip_uint32_t level = 6;
  constexpr zip_uint32_t mode = S_IFREG | 0644U;
  const auto source = source_of(file.content);
  const auto added =
      zip_file_add(archive, file.name.c_str(), source.get(), ZIP_FL_ENC_UTF_8);
  if (added < 0)
    return false;
  zip_source_keep(source.get());
  const auto index = static_cast<zip_uint64_t>(added);
  const auto method =
      file.content.size() < deflated_from ? ZIP_CM_STORE : ZIP_CM_DEFLATE;
  return zip_set_file_compression(archive, index, method, level) == 0
         && zip_file_set_external_attributes(archive, index, 0, ZIP_OPSYS_UNIX,
                                             mode << 16U)
                == 0;
}

result<std::string> bytes_of(zip_source_t* source) {
  std::string out;
  chunk part;
  zip_int64_t got = zip_source_open(source);
  while (got >= 0) {
    got = zip_source_read(source, part.data(), part.size());
    if (got == 0)
      return out;
    if (got > 0)
      out.append(part.data(), static_cast<std::size_t>(got));
  }
  return fail(errc::internal, zip_error_strerror(zip_source_error(source)));
}

} // namespace

result<std::vector<zip_entry>> read_zip(std::string_view bytes,
                                        const zip_limits& limits) {
  const auto source = source_of(bytes);
  const auto opened = open_archive(source.get(), ZIP_RDONLY);
  MUSTER_TRY(opened);
  auto* archive = opened->get();
  const auto count = static_cast<std::size_t>(zip_get_num_entries(archive, 0));
  if (count > limits.entries_max)
    return bad("more than " + std::to_string(limits.entries_max) + " entries");
  if (overlaps(archive, count, bytes.size()))
    return bad("the archive's entries overlap or exceed its size");
  const auto names = names_in(archive, count);
  MUSTER_TRY(names);
  std::vector<zip_entry> files;
  std::set<std::string_view> seen;
  auto room = limits.bytes_max;
  for (std::size_t i = 0; i < count; ++i) {
    const auto& name = (*names)[i];
    if (name.empty() || name.ends_with('/'))
      continue;
    if (!seen.insert(name).second)
      return bad(name + ": appears twice in the archive");
    auto content = content_of(archive, i, room);
    if (!content)
      return bad(name + ": " + content.error().message);
    if (content->size() > room)
      return bad("the archive unpacks to more than "
                 + std::to_string(limits.bytes_max) + " bytes");
    room -= content->size();
    files.push_back({name, std::move(*content)});
  }
  return files;
}

result<std::string> write_zip(std::span<const zip_entry> files) {
  // libzip would write nothing, but readers need the end-of-archive record.
  if (files.empty())
    return std::string{"PK\5\6"}.append(18, '\0');
  const auto target = source_of({});
  auto archive = open_archive(target.get(), ZIP_TRUNCATE);
  if (!archive)
    return fail(errc::internal, archive.error().message);
  for (const auto& file : files)
    if (!add_entry(archive->get(), file))
      return bad(file.name + ": " + zip_strerror(archive->get()));
  // Closing frees it, unless that fails.
  auto* closing = archive->release();
  if (zip_close(closing) != 0) {
    archive->reset(closing);
    return fail(errc::internal, zip_strerror(closing));
  }
  return bytes_of(target.get());
}

} // namespace muster::common
