#include "protocols/apis/consul/v1/cluster/archive.hpp"

#include <charconv>
#include <map>
#include <numeric>

#include "actors/core/base/hex.hpp"
#include "protocols/apis/consul/v1/base/values.hpp"
#include "protocols/base/text/gzip.hpp"

namespace muster::consul::v1 {

namespace {

/// The size is limited because a restore is a single log entry.
constexpr std::size_t archive_bytes_max = 64U << 20U;
/// Distinguishes Muster's state from Consul's, which has another format.
constexpr std::string_view state_mark = "muster catalog 1\n";

/// The layout of a tar header (POSIX ustar).
constexpr std::size_t block = 512, name_size = 100, size_at = 124,
                      size_digits = 11, sum_at = 148, type_at = 156,
                      magic_at = 257;

std::string octal(std::size_t number, std::size_t digits) {
  std::string out(digits, '0');
  for (auto at = digits; at-- > 0; number /= 8)
    out[at] = static_cast<char>('0' + number % 8);
  return out;
}

std::size_t padded(std::size_t bytes) {
  return (bytes + block - 1) / block * block;
}

void add_file(std::string& tar, std::string_view name,
              std::string_view content) {
  using namespace std::string_view_literals;
  std::string head(block, '\0');
  const auto put = [&](std::size_t at, std::string_view text) {
    head.replace(at, text.size(), text);
  };
  put(0, name);
  put(name_size, "0000600");
  put(size_at, octal(content.size(), size_digits));
  put(sum_at, "        ");
  put(type_at, "0");
  put(magic_at, "ustar\00000"sv);
  put(sum_at,
      octal(std::accumulate(head.begin(), head.end(), std::size_t{0}), 6)
          + '\0');
  tar.append(head).append(content);
  tar.resize(padded(tar.size()));
}

/// Returns the files that are complete.
std::map<std::string_view, std::string_view> files_of(std::string_view tar) {
  std::map<std::string_view, std::string_view> out;
  while (tar.size() >= block && tar.front() != '\0') {
    const auto digits = tar.substr(size_at, size_digits);
    std::size_t size = 0;
    if (std::from_chars(digits.begin(), digits.end(), size, 8).ec != std::errc{}
        || padded(size) > tar.size() - block)
      break;
    const auto name = tar.substr(0, name_size);
    out[name.substr(0, name.find('\0'))] = tar.substr(block, size);
    tar.remove_prefix(block + padded(size));
  }
  return out;
}

std::string sum_line(std::string_view name, std::string_view content) {
  return to_hex(sha256(content)) + "  " + std::string(name) + '\n';
}

} // namespace

result<std::string> pack_snapshot(std::string_view meta,
                                  std::string_view state) {
  const auto marked = std::string(state_mark).append(state);
  std::string tar;
  add_file(tar, "meta.json", meta);
  add_file(tar, "state.bin", marked);
  add_file(tar, "SHA256SUMS",
           sum_line("meta.json", meta) + sum_line("state.bin", marked));
  tar.append(2 * block, '\0');
  if (tar.size() > archive_bytes_max)
    return fail(errc::resource_exhausted,
                "the data exceeds the snapshot limit of 64 MiB; use `musterctl "
                "backup FILE` instead");
  return common::gzip(tar);
}

result<std::string> unpack_snapshot(std::string_view file) {
  const auto tar = common::gunzip(file, archive_bytes_max);
  if (!tar)
    return fail(errc::data_loss,
                "failed to decompress snapshot: " + tar.error().message);
  auto files = files_of(*tar);
  for (const auto* name : {"meta.json", "state.bin"})
    if (!files["SHA256SUMS"].contains(sum_line(name, files[name])))
      return fail(errc::data_loss,
                  "failed to read snapshot file: hash check failed for "
                      + quote(name));
  if (!files["state.bin"].starts_with(state_mark))
    return fail(errc::data_loss,
                "this snapshot was not saved from Muster; move keys with "
                "consul kv export and consul kv import");
  return std::string(files["state.bin"].substr(state_mark.size()));
}

} // namespace muster::consul::v1
