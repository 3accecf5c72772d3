#include "protocols/apis/xds/protocol/name_set.hpp"

#include <algorithm>
#include <functional>

namespace muster::xds {

namespace {

std::uint64_t checksum_of(std::span<const std::string_view> names) noexcept {
  std::uint64_t sum = 0;
  for (const auto name : names)
    sum += std::hash<std::string_view>{}(name);
  return sum;
}

std::size_t bytes_of(std::span<const std::string_view> names) noexcept {
  std::size_t sum = 0;
  for (const auto name : names)
    sum += name.size();
  return sum;
}

} // namespace

name_set::name_set(std::span<const std::string_view> sorted, name_key key_of)
    : checksum_(checksum_of(sorted)) {
  text_.reserve(bytes_of(sorted));
  for (const auto name : sorted)
    text_ += name;
  names_.reserve(sorted.size());
  by_key_.reserve(sorted.size());
  std::string_view rest = text_;
  for (const auto name : sorted) {
    by_key_.emplace_back(key_of(name), names_.size());
    names_.push_back(rest.substr(0, name.size()));
    rest.remove_prefix(name.size());
  }
  std::ranges::sort(by_key_);
}

bool name_set::contains(std::string_view name) const noexcept {
  return std::ranges::binary_search(names_, name);
}

bool name_set::is_repeated_by(
    std::span<const std::string_view> names) const noexcept {
  return names.size() == names_.size() && checksum_of(names) == checksum_;
}

void name_set::select(std::span<const std::uint64_t> keys,
                      std::vector<std::string_view>& out) const {
  if (keys.size() > by_key_.size()) {
    for (const auto& [key, index] : by_key_)
      if (std::ranges::binary_search(keys, key))
        out.push_back(names_[index]);
    return;
  }
  for (const auto key : keys)
    for (auto at = std::ranges::lower_bound(by_key_, std::pair{key, 0U});
         at != by_key_.end() && at->first == key; ++at)
      out.push_back(names_[at->second]);
}

std::size_t name_set::memory_bytes() const noexcept {
  return text_.size() + names_.size() * (sizeof names_[0] + sizeof by_key_[0]);
}

result<name_set_ptr> name_pool::intern(std::vector<std::string_view> names) {
  if (!std::ranges::is_sorted(names))
    std::ranges::sort(names);
  names.erase(std::ranges::unique(names).begin(), names.end());
  if (names.size() > names_max || bytes_of(names) > name_bytes_max)
    return fail(errc::resource_exhausted,
                "too many resource names: the limit for one type is "
                    + std::to_string(names_max) + " names and 8 MiB");
  const auto make = [&]() -> name_set_ptr {
    if (*bytes_ > bytes_max_)
      return nullptr;
    auto made = std::make_unique<const name_set>(names, key_of_);
    *bytes_ += made->memory_bytes();
    return {made.release(), [bytes = bytes_](const name_set* released) {
              const std::unique_ptr<const name_set> owned(released);
              *bytes -= owned->memory_bytes();
            }};
  };
  auto found = sets_.find_or_make(
      checksum_of(names),
      [&](const name_set& other) { return other.names() == names; }, make);
  if (!found)
    return fail(errc::resource_exhausted,
                "the memory for xDS subscriptions on this node is used up");
  return found;
}

} // namespace muster::xds
