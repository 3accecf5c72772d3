#pragma once

#include <functional>
#include <utility>

#include <boost/asio/awaitable.hpp>

#include "protocols/apis/nacos/http/answers.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/http/http_types.hpp"

namespace muster::nacos {

/// Renders a large response on the worker pool, for a route on an I/O thread.
template <class Render>
boost::asio::awaitable<http::response>
render_in_worker(const http::request& request, family errors,
                 const Render& make_response) {
  http::response out;
  std::function<void()> job = [&] { out = make_response(); };
  const auto ran = co_await common::offload(std::move(job));
  if (!ran)
    co_return error_reply(errors, request, to_api_error(ran.error()));
  co_return out;
}

} // namespace muster::nacos
