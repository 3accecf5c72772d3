#include "protocols/frontend/routing/route.hpp"

#include "protocols/base/http/status_text.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::common {

unsigned status_of(refusal_kind kind) noexcept {
  switch (kind) {
  case refusal_kind::malformed:
    return 400;
  case refusal_kind::unauthenticated:
    return 401;
  case refusal_kind::forbidden:
    return 403;
  case refusal_kind::not_found:
    return 404;
  case refusal_kind::wrong_method:
    return 405;
  case refusal_kind::timed_out:
    return 408;
  case refusal_kind::switched_off:
    return 410;
  case refusal_kind::body_too_large:
    return 413;
  case refusal_kind::target_too_long:
    return 414;
  case refusal_kind::head_too_large:
    return 431;
  case refusal_kind::over_limit:
    return 429;
  case refusal_kind::failed:
    return 500;
  case refusal_kind::unsupported:
    return 501;
  case refusal_kind::busy:
    return 503;
  }
  return 500;
}

std::string_view bearer_token(std::string_view value) noexcept {
  constexpr std::string_view scheme = "Bearer ";
  if (!http::equal_ignoring_case(value.substr(0, scheme.size()), scheme))
    return {};
  value.remove_prefix(scheme.size());
  return trim(value);
}

shown_credentials read_bearer(const http::request& request) {
  return {.token = bearer_token(request.header("Authorization"))};
}

http::response plain_refusal(const refusal& why, const http::request& request) {
  const auto status = status_of(why.kind);
  std::string body;
  json_out(body)
      .object()
      .member("status", status)
      .member("error", http::status_text(status))
      .member("message", why.detail)
      .member("path", request.path)
      .end();
  return http::reply(status, "application/json", std::move(body));
}

} // namespace muster::common
