#pragma once

#include <tuple>

#include "protocols/base/http/http_types.hpp"

namespace muster::conflux {

/// Parses only the URL's query string. Use this instead of `request.params()`,
/// which treats the body of `curl -d` as a form.
inline common::params query_of(const http::request& request) {
  common::params out;
  // The listener has already rejected queries that would fail.
  std::ignore = out.parse(request.query);
  return out;
}

} // namespace muster::conflux
