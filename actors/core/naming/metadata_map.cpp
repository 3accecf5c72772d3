#include "actors/core/naming/metadata_map.hpp"

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <string>

namespace muster::naming {

namespace {
namespace packing {

constexpr std::size_t width_for(std::size_t total) noexcept {
  return total <= UINT8_MAX ? 1 : total <= UINT16_MAX ? 2 : 4;
}

template <class Number>
std::size_t read(std::string_view packed, std::size_t index) noexcept {
  Number out = 0;
  std::memcpy(&out, packed.data() + index * sizeof(Number), sizeof(Number));
  return out;
}

std::size_t offset(std::string_view packed, std::size_t index) noexcept {
  switch (width_for(packed.size())) {
  case 1:
    return read<std::uint8_t>(packed, index);
  case 2:
    return read<std::uint16_t>(packed, index);
  default:
    return read<std::uint32_t>(packed, index);
  }
}

std::string_view text(std::string_view packed, std::size_t index) noexcept {
  const auto start = offset(packed, index);
  return {packed.data() + start, offset(packed, index + 1) - start};
}

} // namespace packing
} // namespace

metadata_map metadata_map::from(std::vector<value_type> entries) {
  if (entries.empty())
    return {};
  if (!std::ranges::is_sorted(entries, {}, &value_type::first))
    std::ranges::stable_sort(entries, {}, &value_type::first);
  const auto kept = std::unique(
      entries.rbegin(), entries.rend(),
      [](const auto& a, const auto& b) { return a.first == b.first; });
  entries.erase(entries.begin(), kept.base());

  std::size_t bytes = 0;
  for (const auto& [key, value] : entries)
    bytes += key.size() + value.size();
  const auto offsets = 2 * entries.size() + 1;
  std::size_t width = 1;
  while (packing::width_for(bytes + offsets * width) != width)
    width *= 2;

  std::string packed;
  packed.reserve(bytes + offsets * width);
  packed.resize(offsets * width);
  std::size_t written = 0;
  const auto add = [&](std::string_view text) {
    for (std::size_t byte = 0; byte < width; ++byte)
      packed[written++] = static_cast<char>(packed.size() >> (8 * byte));
    packed += text;
  };
  for (const auto& [key, value] : entries) {
    add(key);
    add(value);
  }
  add("");
  metadata_map out;
  out.packed_ = packed;
  return out;
}

std::size_t metadata_map::size() const noexcept {
  if (empty())
    return 0;
  const auto packed = packed_.view();
  return packing::offset(packed, 0) / packing::width_for(packed.size()) / 2;
}

metadata_map::value_type metadata_map::entry(std::size_t index) const noexcept {
  const auto packed = packed_.view();
  return {packing::text(packed, 2 * index),
          packing::text(packed, 2 * index + 1)};
}

metadata_map::iterator metadata_map::find(std::string_view key) const noexcept {
  const auto packed = packed_.view();
  std::size_t low = 0;
  std::size_t high = size();
  while (low < high) {
    const auto middle = (low + high) / 2;
    const auto order = packing::text(packed, 2 * middle).compare(key);
    if (order == 0)
      return {this, middle};
    if (order < 0)
      low = middle + 1;
    else
      high = middle;
  }
  return end();
}

std::string_view metadata_map::get(std::string_view key) const noexcept {
  const auto found = find(key);
  return found == end() ? std::string_view() : found->second;
}

void metadata_map::set_all(const metadata_map& added) {
  if (added.empty())
    return;
  std::vector<value_type> entries(begin(), end());
  entries.insert(entries.end(), added.begin(), added.end());
  *this = from(std::move(entries));
}

} // namespace muster::naming
