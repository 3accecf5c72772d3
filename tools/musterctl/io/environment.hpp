#pragma once

#include <cstdlib>
#include <string>

namespace muster::ctl {

/// The value of an environment variable; empty if it is not set.
inline std::string variable(const char* name) {
  const char* value = secure_getenv(name);
  return value == nullptr ? "" : value;
}

} // namespace muster::ctl
