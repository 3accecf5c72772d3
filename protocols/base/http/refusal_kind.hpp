#pragma once

#include <cstdint>

namespace muster::common {

/// The reason for responding to a request without calling its handler.
enum class refusal_kind : std::uint8_t {
  malformed,       ///< 400 not HTTP, bad path, too many parameters
  unauthenticated, ///< 401 authentication is required
  forbidden,       ///< 403 denied by the authorizer
  not_found,       ///< 404
  wrong_method,    ///< 405
  timed_out,       ///< 408 head or body came too slowly
  body_too_large,  ///< 413
  target_too_long, ///< 414
  head_too_large,  ///< 431
  switched_off,    ///< 410 by a compatibility switch
  failed,          ///< 500 a handler threw
  unsupported,     ///< 501 a method or transfer coding we do not know
  busy,            ///< 503 over a limit; nothing was done
  over_limit,      ///< 429 a per-caller or global rate limit was exceeded
};

} // namespace muster::common
