#pragma once

#include <string>
#include <string_view>

#include "actors/core/model/keys.hpp"

namespace muster::accounts {

/// Returns `<namespace>:<group>:<type>/<name>`, the resource that permissions
/// for a config or a service refer to. Pure, any thread.
inline std::string resource_name(std::string_view type, const key_view& what) {
  std::string out(what.space);
  out.append(":").append(what.group).append(":").append(type);
  return out.append("/").append(what.name);
}

} // namespace muster::accounts
