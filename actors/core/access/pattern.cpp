#include "actors/core/access/pattern.hpp"

#include <cstring>
#include <utility>

namespace muster::access {

namespace {

/// `find` takes the product of both lengths on repetitive text, and a config
/// search runs a client's pattern over whole contents.
std::size_t find_in_linear_time(std::string_view text, std::string_view part) {
  constexpr std::size_t short_bytes_max = 16;
  if (part.size() <= short_bytes_max || part.size() > text.size())
    return text.find(part);
  const auto* found = static_cast<const char*>(
      ::memmem(text.data(), text.size(), part.data(), part.size()));
  return found != nullptr ? static_cast<std::size_t>(found - text.data())
                          : text.npos;
}

} // namespace

pattern pattern::exactly(std::string_view text) {
  return pattern({std::string{text}});
}

pattern pattern::below(std::string_view prefix) {
  return pattern({std::string{prefix}, {}});
}

pattern pattern::glob(std::string_view text) {
  std::vector<std::string> parts;
  for (auto star = text.find('*'); star != text.npos; star = text.find('*')) {
    if (star != 0 || parts.empty()) // a run of stars counts as one
      parts.emplace_back(text.substr(0, star));
    text.remove_prefix(star + 1);
  }
  parts.emplace_back(text);
  return pattern(std::move(parts));
}

bool pattern::matches(std::string_view resource) const noexcept {
  if (parts_.size() == 1)
    return resource == parts_.front();
  const std::string_view back = parts_.back();
  if (!resource.starts_with(parts_.front()))
    return false;
  resource.remove_prefix(parts_.front().size());
  if (!resource.ends_with(back))
    return false;
  resource.remove_suffix(back.size());
  // Taking the first occurrence of a part leaves the most room for the rest.
  for (std::size_t i = 1; i + 1 < parts_.size(); ++i) {
    const auto at = find_in_linear_time(resource, parts_[i]);
    if (at == resource.npos)
      return false;
    resource.remove_prefix(at + parts_[i].size());
  }
  return true;
}

} // namespace muster::access
