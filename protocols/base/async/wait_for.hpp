#pragma once

#include <memory>
#include <utility>

#include <boost/asio/async_result.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "actors/core/base/result.hpp"

namespace muster::common {

/// Starts work on another thread and resumes on the caller's thread when it
/// ends. `start` receives the callback for the result.
template <class T, class Start>
boost::asio::awaitable<result<T>> wait_for(Start start) {
  const auto here = co_await boost::asio::this_coro::executor;
  auto begin = [here, start = std::move(start)](auto done) mutable {
    auto shared = std::make_shared<decltype(done)>(std::move(done));
    start([here, shared](result<T> answer) {
      boost::asio::post(here, [shared, answer = std::move(answer)]() mutable {
        std::move (*shared)(std::move(answer));
      });
    });
  };
  co_return co_await boost::asio::async_initiate<
      const boost::asio::use_awaitable_t<>, void(result<T>)>(
      std::move(begin), boost::asio::use_awaitable);
}

} // namespace muster::common
