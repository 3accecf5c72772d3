#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/access/role.hpp"

/// The resources of Consul's rules. These pure functions can run on any thread.
namespace muster::consul::acl {

/// Resource kinds, named as in Consul's rules and errors.
enum class kind : std::uint8_t {
  key,
  service,
  node,
  session, ///< named by its node
  agent,   ///< named by its node
  event,
  query,
  identity,
  intention, ///< named by its destination; has no rules of its own
  acl, ///< this and the following kinds are single resources without a name
  operator_,
  keyring,
  mesh,
  peering,
};

constexpr bool has_names(kind of) noexcept {
  return of < kind::acl;
}
std::string_view to_string(kind of) noexcept;
std::optional<kind> find_kind(std::string_view word) noexcept;

/// Keys with this prefix are Nacos configs.
inline constexpr std::string_view configs = "nacos/";

/// Returns a resource name for `access::may`, such as `key/app/port`,
/// `service/web` or `acl`.
///
/// Configs are separate resources, `config/nacos/…`, so that rules for all keys
/// do not cover them. Only rules whose names start with `nacos/` do.
std::string resource(kind of, std::string_view name = {});

/// What a rule allows. If two rules cover the same resource, the greater wins.
enum class level : std::uint8_t { none, read, list, write, deny };

std::string_view to_string(level level) noexcept;
/// The lookup is case-insensitive.
std::optional<level> find_level(std::string_view word);

/// Write implies list and read, and list implies read.
constexpr access::action_set actions(level level) noexcept {
  access::action_set out{};
  if (level == level::none || level == level::deny)
    return out;
  out.add(access::action::read);
  if (level >= level::list)
    out.add(access::action::list);
  if (level == level::write)
    out.add(access::action::write);
  return out;
}

} // namespace muster::consul::acl
