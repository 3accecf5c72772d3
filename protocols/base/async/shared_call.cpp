#include "protocols/base/async/shared_call.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <iterator>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "protocols/base/async/actor_bridge.hpp"

namespace muster::common {

namespace {
namespace shared_calls {

namespace asio = boost::asio;
using waiter = std::move_only_function<void(result<api::done>)>;

constexpr milliseconds shared_wait_max{10};

/// The callers of one function on one event loop.
class caller_queue {
public:
  explicit caller_queue(std::function<call_outcome()> call)
      : call_(std::move(call)) {}

  void add(waiter caller) {
    waiting_.push_back(std::move(caller));
    if (!latest_began_ || now() - *latest_began_ >= shared_wait_max)
      start_soon();
  }

private:
  static steady_time now() { return actor_bridge::here().time().steady(); }

  /// The call starts after the requests that are ready now have arrived.
  void start_soon() {
    if (std::exchange(is_starting_, true))
      return;
    auto& loop = actor_bridge::here().io();
    asio::post(loop, [this, &loop] {
      asio::co_spawn(loop, run_call(), asio::detached);
    });
  }

  asio::awaitable<void> run_call() {
    is_starting_ = false;
    auto served = std::exchange(waiting_, {});
    const auto number = ++call_count_;
    latest_began_ = now();
    const auto outcome = co_await call_();
    if (number == call_count_ && !is_starting_) {
      latest_began_.reset();
      if (!outcome)
        std::ranges::move(std::exchange(waiting_, {}),
                          std::back_inserter(served));
      else if (!waiting_.empty())
        start_soon();
    }
    for (auto& caller : served)
      caller(outcome);
  }

  std::function<call_outcome()> call_;
  std::vector<waiter> waiting_;
  /// Empty once the latest call has ended.
  std::optional<steady_time> latest_began_;
  std::uint64_t call_count_ = 0;
  bool is_starting_ = false;
};

/// As a service, it destroys the waiting coroutines before their event loop.
class caller_queues final : public asio::execution_context::service {
public:
  using key_type = caller_queues;
  static inline asio::execution_context::id id;

  explicit caller_queues(asio::execution_context& owner) : service(owner) {}

  caller_queue& find(detail::shared_call_key callee,
                     std::function<call_outcome()> call) {
    return queues_.try_emplace(callee, std::move(call)).first->second;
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
