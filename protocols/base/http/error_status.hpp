#pragma once

#include "actors/core/base/result.hpp"

namespace muster::common {

/// Maps an error code to its HTTP status. A product whose clients expect
/// another status overrides it in its own table.
constexpr unsigned http_status_of(errc code) noexcept {
  switch (code) {
  case errc::ok:
    return 200;
  case errc::invalid_argument:
  case errc::out_of_range:
    return 400;
  case errc::unauthenticated:
    return 401;
  case errc::permission_denied:
    return 403;
  case errc::not_found:
    return 404;
  case errc::failed_precondition:
  case errc::already_exists:
  case errc::aborted:
    return 409;
  case errc::unimplemented:
    return 501;
  case errc::unavailable:
  case errc::resource_exhausted:
    return 503;
  case errc::deadline_exceeded:
    return 504;
  case errc::cancelled:
  case errc::unknown:
  case errc::internal:
  case errc::data_loss:
    break;
  }
  return 500;
}

} // namespace muster::common
