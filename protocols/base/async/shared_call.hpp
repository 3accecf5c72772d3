#pragma once

#include <bit>
#include <cstdint>
#include <functional>
#include <utility>

#include <boost/asio/awaitable.hpp>

#include "actors/api/node.hpp"

namespace muster::common {

using call_outcome = boost::asio::awaitable<result<api::done>>;

namespace detail {
/// The addresses of a node and of a function.
using shared_call_key = std::pair<const api::node*, std::uintptr_t>;
call_outcome share_call(shared_call_key key,
                        std::function<call_outcome()> call);
} // namespace detail

/// Runs `call` once for all coroutines of the node that wait for it. A caller
/// succeeds only through a call that began after it had arrived. `call_rounds`
/// decides when calls begin.
template <class Node>
call_outcome share_call(Node& node, call_outcome (*call)(Node&)) {
  return detail::share_call({&node, std::bit_cast<std::uintptr_t>(call)},
                            [&node, call] { return call(node); });
}

} // namespace muster::common
