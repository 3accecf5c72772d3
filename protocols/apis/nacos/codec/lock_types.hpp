#pragma once

#include <optional>
#include <string_view>

#include "muster/lock.pb.h"

/// The SDK's names for the types of locks.
namespace muster::nacos {

inline std::string_view lock_type_name(pb::LockType type) {
  if (type == pb::LOCK_PLAIN)
    return "NACOS_LOCK";
  return type == pb::LOCK_REENTRANT ? "REENTRANT" : "NON_REENTRANT";
}

inline std::optional<pb::LockType> parse_lock_type(std::string_view name) {
  for (const auto type :
       {pb::LOCK_PLAIN, pb::LOCK_REENTRANT, pb::LOCK_NON_REENTRANT})
    if (name == lock_type_name(type))
      return type;
  return std::nullopt;
}

} // namespace muster::nacos
