#pragma once

#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

#include "protocols/base/async/ask.hpp"

namespace muster::common {

/// Sends requests to several actors at once and waits for all responses, which
/// are returned in the order of the targets. `make(i)` builds the message for
/// target i. It otherwise behaves like `ask`.
template <class Handle, class Make>
auto ask_each(std::vector<Handle> targets, Make make)
    -> boost::asio::awaitable<std::vector<
        result<api::response_to<Handle, decltype(make(std::size_t{}))>>>> {
  using response_type = api::response_to<Handle, decltype(make(std::size_t{}))>;
  using answers = std::vector<result<response_type>>;
  if (targets.empty())
    co_return answers{};
  auto all =
      co_await boost::asio::async_initiate<const boost::asio::use_awaitable_t<>,
                                           void(answers)>(
          [](auto done, std::vector<Handle> whom, Make what) {
            // Only this thread accesses the state.
            struct gathering {
              gathering(decltype(done) at_end, std::size_t count)
                  : then(std::move(at_end)), all(count), left(count) {}
              decltype(done) then;
              answers all;
              std::size_t left;
            };
            const auto state =
                std::make_shared<gathering>(std::move(done), whom.size());
            for (std::size_t i = 0; i < whom.size(); ++i)
              detail::start_ask<response_type>(
                  whom[i], what(i), [state, i](result<response_type> got) {
                    state->all[i] = std::move(got);
                    if (--state->left == 0)
                      std::move(state->then)(std::move(state->all));
                  });
          },
          boost::asio::use_awaitable, std::move(targets), std::move(make));
  co_return all;
}

} // namespace muster::common
