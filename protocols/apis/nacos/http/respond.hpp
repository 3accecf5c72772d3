#pragma once

#include <string>

#include "protocols/apis/nacos/http/calls.hpp"

/// Adapts handlers that return errors as values to routes. The request's path
/// selects the format, so one handler serves all API versions.
namespace muster::nacos {

using handled = awaitable<or_error<http::response>>;
/// The JSON of a response, without the envelope that v2 and v3 add.
using handled_json = awaitable<or_error<std::string>>;

inline bool is_of_v1(const context& c) noexcept {
  return c.request.path_below_context().starts_with("/v1/");
}

awaitable<http::response> respond(context& c, handled work);
awaitable<http::response> respond(context& c, handled_json work);

template <auto Handler>
awaitable<http::response> serve(context& c) {
  return nacos::respond(c, Handler(c));
}

} // namespace muster::nacos
