#pragma once

#include "protocols/base/async/offload.hpp"
#include "protocols/base/http/http_types.hpp"

namespace muster::http {

/// Validates query and form parameters before any handler runs. A listener that
/// ignores forms checks only the query.
inline result<void> check_all_params(const request& request, bool reads_forms) {
  if (reads_forms)
    return request.check_params();
  if (common::params::count(request.query) > common::params::count_max)
    return fail(errc::invalid_argument, "too many parameters");
  return {};
}

/// `request_call` checks and admits such a request in the worker pool.
inline bool has_large_body(const request& request) {
  return request.body.size() > common::large_input_bytes;
}

/// The part of the check that runs on the I/O thread.
inline result<void> check_params(const request& request, bool reads_forms) {
  return has_large_body(request) ? result<void>{}
                                 : check_all_params(request, reads_forms);
}

} // namespace muster::http
