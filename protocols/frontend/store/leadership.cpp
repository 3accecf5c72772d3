#include "protocols/frontend/store/leadership.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "protocols/base/async/delay.hpp"

namespace muster::common {

namespace {

/// Only a node's own leadership has events, and the new leader may be another.
constexpr milliseconds leader_poll_interval{20};

} // namespace

awaitable<result<node_id>> transfer_leadership(call_scope by,
                                               leadership_transfer requested) {
  const auto& time = by.node.time();
  const auto& candidates = requested.candidates;
  steady_time ask_at{};
  for (std::size_t attempts = 0;;) {
    if (time.steady() >= ask_at) {
      ask_at = requested.retry_after > milliseconds{0}
                   ? time.steady() + requested.retry_after
                   : steady_time::max();
      api::change_member order{by.meta, api::change_member::what::lead,
                               candidates[attempts++ % candidates.size()]};
      const auto asked = co_await ask(by.node.placement(), std::move(order));
      // Later attempts can fail because the first one has caused an election.
      if (!asked && attempts == 1)
        co_return std::unexpected(asked.error());
    }
    const auto leader = by.node.group(partition_id{0}).leader;
    if (leader.value != 0
        && std::ranges::find(candidates, leader, &api::member::id)
               != candidates.end())
      co_return leader;
    if (time.steady() >= requested.deadline
        || by.node.state() != api::node_state::serving)
      co_return std::unexpected(std::move(requested.timeout));
    co_await delay_until(time.steady() + leader_poll_interval);
  }
}

} // namespace muster::common
