#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "protocols/base/http/error_status.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/routing/route.hpp"

/// Turns a coroutine's `result` into a JSON response. Use it for new handlers.
namespace muster::frontend {

inline std::string message_json(std::string_view text) {
  std::string body;
  common::json_out(body).object().member("message", text).end();
  return body;
}

inline http::response json_response(std::string body, unsigned status = 200) {
  return http::reply(status, "application/json;charset=UTF-8", std::move(body));
}

inline http::response to_response(std::string body) {
  return json_response(std::move(body));
}

inline http::response to_response(http::response complete) {
  return complete;
}

inline http::response message_response(const error& failure) {
  return json_response(message_json(failure.message),
                       common::http_status_of(failure.code));
}

/// Adapts `awaitable<result<T>> Handler(common::context&)` to a route. `T` is
/// JSON text, a response, or a type with a `to_response` function in its
/// namespace. An API with its own error format passes `RenderError`.
template <auto Handler, auto RenderError = &message_response>
boost::asio::awaitable<http::response> json_handler(common::context& request) {
  auto outcome = co_await Handler(request);
  if (!outcome)
    co_return RenderError(outcome.error());
  co_return to_response(std::move(*outcome));
}

} // namespace muster::frontend
