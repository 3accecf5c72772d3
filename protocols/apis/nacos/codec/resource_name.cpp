#include "protocols/apis/nacos/codec/resource_name.hpp"

#include <algorithm>

#include "actors/core/accounts/resource_name.hpp"
#include "protocols/apis/nacos/codec/names.hpp"

namespace muster::nacos {

std::string resource_name(std::string_view type, const key_view& key) {
  const auto or_all = [](std::string_view name) {
    return blank(name) ? std::string_view{"*"} : name;
  };
  return accounts::resource_name(
      type, {space_or_public(key.space), or_all(key.group), or_all(key.name)});
}

std::vector<std::string>
namespace_wildcards(std::string_view type,
                    std::vector<std::string_view> spaces) {
  if (spaces.empty())
    spaces.push_back(public_namespace);
  for (auto& space : spaces)
    space = space_or_public(space);
  std::ranges::sort(spaces);
  const auto repeated = std::ranges::unique(spaces);
  spaces.erase(repeated.begin(), repeated.end());
  std::vector<std::string> out;
  out.reserve(spaces.size());
  for (const auto space : spaces)
    out.push_back(resource_name(type, {space, {}, {}}));
  return out;
}

} // namespace muster::nacos
