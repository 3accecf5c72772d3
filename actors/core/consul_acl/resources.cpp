#include "actors/core/consul_acl/resources.hpp"

#include <algorithm>
#include <array>
#include <cstddef>

#include "actors/core/model/catalog/groups.hpp"

namespace muster::consul::acl {

namespace {

/// Indexed by `kind`.
constexpr std::array<std::string_view, 14> kinds{
    "key",      "service",   "node", "session",  "agent",   "event", "query",
    "identity", "intention", "acl",  "operator", "keyring", "mesh",  "peering"};
/// Indexed by `level`.
constexpr std::array<std::string_view, 5> level_names{"", "read", "list",
                                                      "write", "deny"};

} // namespace

std::string_view to_string(kind of) noexcept {
  return kinds[static_cast<std::size_t>(of)];
}

std::optional<kind> find_kind(std::string_view word) noexcept {
  const auto* const found = std::ranges::find(kinds, word);
  if (found == kinds.end())
    return std::nullopt;
  return static_cast<kind>(found - kinds.begin());
}

std::string resource(kind of, std::string_view name) {
  const auto is_config = of == kind::key && name.starts_with(configs);
  std::string out{is_config ? "config" : to_string(of)};
  if (has_names(of)) {
    out += '/';
    out += name;
  }
  return out;
}

std::string_view to_string(level level) noexcept {
  return level_names[static_cast<std::size_t>(level)];
}

std::optional<level> find_level(std::string_view word) {
  for (std::size_t i = 1; i < level_names.size(); ++i)
    if (model::catalog::lower(word) == level_names[i])
      return static_cast<level>(i);
  return std::nullopt;
}

} // namespace muster::consul::acl
