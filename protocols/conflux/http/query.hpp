#pragma once

#include <tuple>

#include "protocols/common/requests/http_types.hpp"

namespace muster::conflux {

/// In place of `request.params()`, which takes the body of `curl -d` for a
/// form.
inline common::params query_of(const http::request& request) {
  common::params out;
  // The listener has refused what would fail.
  std::ignore = out.parse(request.query);
  return out;
}

} // namespace muster::conflux
