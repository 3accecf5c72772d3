#pragma once

#include "protocols/common/requests/http_types.hpp"

namespace muster::http {

/// What a listener refuses before any handler runs. One that reads no forms
/// looks at the query alone.
inline result<void> check_params(const request& asked, bool reads_forms) {
  if (reads_forms)
    return asked.check_params();
  if (common::params::count(asked.query) > common::params::count_max)
    return fail(errc::invalid_argument, "too many parameters");
  return {};
}

} // namespace muster::http
