#pragma once

#include <chrono>
#include <cstddef>
#include <future>
#include <memory>
#include <string_view>
#include <utility>

#include <boost/asio/post.hpp>

#include "protocols/base/async/fair_turns.hpp"
#include "protocols/base/async/io_pool.hpp"

namespace muster::test {

/// Rules under which every turn that has waited at all is excess.
inline constexpr common::overload_rules impatient_rules{
    .after = {},
    .max_wait = {},
    .turn_margin = {},
    .unread_input_notice = std::chrono::milliseconds{1}};

/// Blocks a loop's thread until the loop counts as behind, which then holds for
/// the next 31 arrivals. Returns false if it does not notice.
inline bool fall_behind(boost::asio::io_context& loop) {
  using std::chrono::steady_clock;
  auto& turns = common::fair_turns::of_loop(loop);
  const auto deadline = steady_clock::now() + std::chrono::seconds{10};
  while (!turns.note_arrival())
    if (steady_clock::now() > deadline)
      return false;
  return true;
}

/// While it exists, the turns of an address wait on every loop of a pool.
class busy_loops {
public:
  using adder = decltype(&common::fair_turns::add);

  busy_loops(common::io_pool& pool, std::string_view address,
             adder add = &common::fair_turns::add)
      : owner_(common::turn_owner_of(address, this)) {
    for (std::size_t index = 0; index < pool.size(); ++index) {
      auto& turns = common::fair_turns::of_loop(pool.io(index));
      std::packaged_task<void()> start([&] {
        for (int task = 0; task < 4; ++task)
          keep_busy(turns, add, owner_, is_alive_);
      });
      const auto started = start.get_future();
      boost::asio::post(pool.io(index),
                        [start = std::move(start)]() mutable { start(); });
      started.wait();
    }
  }

private:
  static void keep_busy(common::fair_turns& turns, adder add,
                        common::turn_owner owner,
                        const std::weak_ptr<bool>& is_alive) {
    using std::chrono::steady_clock;
    (turns
     .*add)(owner, [&turns, add, owner, is_alive](const common::turn_delay&) {
      const auto until = steady_clock::now() + std::chrono::milliseconds{1};
      while (steady_clock::now() < until) {
      }
      if (!is_alive.expired())
        keep_busy(turns, add, owner, is_alive);
    });
  }

  const common::turn_owner owner_;
  const std::shared_ptr<bool> is_alive_ = std::make_shared<bool>();
};

} // namespace muster::test
