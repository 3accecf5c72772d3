#include "protocols/base/async/shared_call.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "protocols/base/async/actor_bridge.hpp"
#include "protocols/base/async/call_rounds.hpp"
#include "protocols/base/limits/keyed_table.hpp"

namespace muster::common {

namespace {
namespace shared_calls {

namespace asio = boost::asio;
using waiter = std::move_only_function<void(result<api::done>)>;

class caller_queue;

/// Null once its event loop has ended. Its target is part of `shared_state`.
using queue_link = std::shared_ptr<caller_queue*>;

/// What the event loops know about the calls of one function.
struct shared_state {
  call_rounds rounds;
  std::size_t queues = 0;
  /// The queues that have callers for the next call.
  std::vector<queue_link> waiting_queues;
};

struct callee_hash {
  std::size_t operator()(const detail::shared_call_key& callee) const {
    return callee.second;
  }
};

auto& shared_states() {
  static keyed_table<detail::shared_call_key, shared_state, callee_hash> states(
      no_eviction);
  return states;
}

/// The callers of one function on one event loop. Any loop can make a call for
/// all of them.
class caller_queue {
public:
  caller_queue(detail::shared_call_key callee,
               std::function<call_outcome()> call)
      : loop_(actor_bridge::here().io()), gathering_(loop_),
        callee_(std::move(callee)), call_(std::move(call)) {
    shared_states().update(callee_, [](std::optional<shared_state>& shared) {
      if (!shared)
        shared.emplace();
      ++shared->queues;
    });
  }
  ~caller_queue() {
    shared_states().update(callee_,
                           [this](std::optional<shared_state>& shared) {
                             *link_ = nullptr;
                             if (--shared->queues == 0)
                               shared.reset();
                           });
  }
  caller_queue(const caller_queue&) = delete;
  caller_queue& operator=(const caller_queue&) = delete;

  void add(waiter caller) {
    update([&](shared_state& shared) {
      auto& callers = waiting_[shared.rounds.next_number()];
      if (callers.empty())
        shared.waiting_queues.push_back(link_);
      callers.push_back(std::move(caller));
      if (shared.rounds.arrive(now()))
        start_soon();
    });
  }

private:
  static steady_time now() { return actor_bridge::here().time().steady(); }

  template <class Change>
  void update(const Change& change) {
    shared_states().update(
        callee_, [&](std::optional<shared_state>& shared) { change(*shared); });
  }

  /// The call starts after the requests that are ready now have arrived.
  void start_soon() {
    asio::post(loop_,
               [this] { asio::co_spawn(loop_, run_call(), asio::detached); });
  }

  asio::awaitable<void> run_call() {
    std::uint64_t number = 0;
    std::vector<queue_link> served;
    update([&](shared_state& shared) {
      number = shared.rounds.begin(now());
      served = std::exchange(shared.waiting_queues, {});
    });
    // The node's clock counts only whole milliseconds.
    const auto began = std::chrono::steady_clock::now();
    const auto outcome = co_await call_();
    const auto took = std::chrono::steady_clock::now() - began;
    call_rounds::next_step next;
    update([&](shared_state& shared) {
      release(served, number, outcome);
      next = shared.rounds.end(number, outcome.has_value(), took);
      if (next.fails_waiting)
        release(std::exchange(shared.waiting_queues, {}), number + 1, outcome);
    });
    if (next.starts)
      start_soon();
    if (next.gathers_for > call_rounds::duration::zero())
      gather(number, next.gathers_for);
  }

  void gather(std::uint64_t after_number, call_rounds::duration limit) {
    gathering_.expires_after(limit);
    gathering_.async_wait([this, after_number](const auto& cancelled) {
      if (cancelled)
        return;
      update([&](shared_state& shared) {
        if (shared.rounds.stop_gathering(after_number))
          start_soon();
      });
    });
  }

  /// Call it only within `update`.
  static void release(const std::vector<queue_link>& links,
                      std::uint64_t number, const result<api::done>& outcome) {
    for (const auto& link : links)
      if (auto* queue = *link)
        asio::post(queue->loop_, [queue, number, outcome] {
          auto released = queue->waiting_.extract(number);
          for (auto& caller : released.mapped())
            caller(outcome);
        });
  }

  asio::io_context& loop_;
  asio::steady_timer gathering_;
  const detail::shared_call_key callee_;
  std::function<call_outcome()> call_;
  const queue_link link_ = std::make_shared<caller_queue*>(this);
  /// By the number of the call that they wait for.
  std::map<std::uint64_t, std::vector<waiter>> waiting_;
};

/// As a service, it destroys the waiting coroutines before their event loop.
class caller_queues final : public asio::execution_context::service {
public:
  using key_type = caller_queues;
  static inline asio::execution_context::id id;

  explicit caller_queues(asio::execution_context& owner) : service(owner) {}

  caller_queue& find(detail::shared_call_key callee,
                     std::function<call_outcome()> call) {
    return queues_.try_emplace(callee, callee, std::move(call)).first->second;
  }

private:
  void shutdown() override { queues_.clear(); }

  std::map<detail::shared_call_key, caller_queue> queues_;
};

} // namespace shared_calls
} // namespace

call_outcome detail::share_call(shared_call_key key,
                                std::function<call_outcome()> call) {
  namespace asio = boost::asio;
  return asio::async_initiate<const asio::use_awaitable_t<>,
                              void(result<api::done>)>(
      [key](auto resume, std::function<call_outcome()> start) {
        asio::execution_context& loop = actor_bridge::here().io();
        asio::use_service<shared_calls::caller_queues>(loop)
            .find(key, std::move(start))
            .add(std::move(resume));
      },
      asio::use_awaitable, std::move(call));
}

} // namespace muster::common
