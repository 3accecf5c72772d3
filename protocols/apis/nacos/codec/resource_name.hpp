#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/core/access/caller.hpp"
#include "actors/core/model/keys.hpp"

/// Builds the resource names that Nacos' permissions use. Pure, any thread.
namespace muster::nacos {

inline constexpr std::string_view config_type = "config";
inline constexpr std::string_view naming_type = "naming";

/// Returns `<namespace>:<group>:<type>/<name>`. A blank group or name becomes
/// `*`, which requires permission for all groups or names.
std::string resource_name(std::string_view type, const key_view& key);

inline bool is_readable(const access::caller& reader, std::string_view type,
                        const key_view& key) {
  return reader.may(access::action::read, resource_name(type, key));
}

/// Returns one wildcard resource of this type per distinct namespace, or one
/// for `public` if `spaces` is empty.
std::vector<std::string>
namespace_wildcards(std::string_view type,
                    std::vector<std::string_view> spaces);

} // namespace muster::nacos
