#include "protocols/base/async/fair_turns.hpp"

#include <chrono>
#include <deque>
#include <functional>
#include <map>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "protocols/base/async/actor_bridge.hpp"

namespace muster::common {

namespace {
namespace fair_turns {

namespace asio = boost::asio;
using std::chrono::steady_clock;
using task = std::move_only_function<void()>;

/// As a service, it destroys the waiting coroutines before their event loop.
class turn_queue final : public asio::execution_context::service {
public:
  using key_type = turn_queue;
  static inline asio::execution_context::id id;

  explicit turn_queue(asio::execution_context& owner) : service(owner) {}

  void add(const std::string& caller, task resume) {
    const auto [tasks, is_new] = waiting_.try_emplace(caller);
    tasks->second.push_back(std::move(resume));
    if (is_new)
      order_.emplace(virtual_time_, caller);
    post_turn();
  }

private:
  void post_turn() {
    if (!order_.empty() && !std::exchange(is_posted_, true))
      asio::post(actor_bridge::here().io(), [this] { run_turn(); });
  }

  /// A caller keeps its place until its next turn is due, even without a task.
  /// Otherwise one that sends its requests one by one would never be charged.
  void run_turn() {
    auto next = order_.extract(order_.begin());
    virtual_time_ = next.key();
    if (auto& tasks = waiting_.at(next.mapped()); tasks.empty()) {
      waiting_.erase(next.mapped());
    } else {
      auto resume = std::move(tasks.front());
      tasks.pop_front();
      const auto began = steady_clock::now();
      resume();
      next.key() += steady_clock::now() - began;
      order_.insert(std::move(next));
    }
    is_posted_ = false;
    post_turn();
  }

  void shutdown() override { waiting_.clear(); }

  std::map<std::string, std::deque<task>> waiting_;
  /// The callers in `waiting_`, by the virtual time of their next turn.
  std::multimap<steady_clock::duration, std::string> order_;
  steady_clock::duration virtual_time_{};
  bool is_posted_ = false;
};

} // namespace fair_turns
} // namespace

boost::asio::awaitable<void> wait_for_turn(std::string caller) {
  namespace asio = boost::asio;
  return asio::async_initiate<const asio::use_awaitable_t<>, void()>(
      [](auto resume, const std::string& name) {
        asio::execution_context& loop = actor_bridge::here().io();
        asio::use_service<fair_turns::turn_queue>(loop).add(name,
                                                            std::move(resume));
      },
      asio::use_awaitable, std::move(caller));
}

} // namespace muster::common
