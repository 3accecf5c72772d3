#pragma once

#include <string>
#include <string_view>

#include "actors/core/model/keys.hpp"

namespace muster::accounts {

/// Returns `<namespace>:<group>:<type>/<name>`, the resource that permissions
/// for a config or a service refer to. Pure, any thread.
inline std::string resource_name(std::string_view type, const key_view& key) {
  std::string out(key.space);
  out.append(":").append(key.group).append(":").append(type);
  return out.append("/").append(key.name);
}

} // namespace muster::accounts
