#include "protocols/console/events.hpp"

#include <algorithm>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "protocols/common/calls/actor_bridge.hpp"
#include "protocols/common/calls/offload.hpp"
#include "protocols/common/text/json_out.hpp"
#include "protocols/console/parts.hpp"
#include "protocols/console/session.hpp"

namespace muster::console {

namespace {

using boost::asio::awaitable;

constexpr std::size_t calls_max = 32;
/// A call is made again after twenty times what it took, within these bounds:
/// a long list must not cost the node more than a short one.
constexpr milliseconds pause_min{1'000}, pause_max{5'000};
constexpr int pause_factor = 20;
/// So that the page, and proxies, can tell a quiet node from a dead one.
constexpr milliseconds beat_every{3'000};

/// Used by the connection's thread. Calls are made side by side, so that one
/// which waits for a silent member holds up no other.
class event_stream {
public:
  event_stream(common::context& page, std::vector<call> calls)
      : page_(page), place_(parts_of(page).streams) {
    for (auto& one : calls)
      watched_.push_back({std::move(one)});
  }

  bool has_place() const noexcept { return static_cast<bool>(place_); }
  awaitable<void> run(http::body_writer& to);

private:
  struct watched {
    call wanted;
    steady_time due = {};                 ///< never, while it is under way
    std::optional<std::size_t> told = {}; ///< hash of the last answer
  };

  steady_time now() const { return page_.node.time().steady(); }
  void tell(std::string_view name, std::string_view data);
  awaitable<void> look_at(std::size_t index);
  /// Gives when the next one is due.
  steady_time begin_due_calls();
  awaitable<void> serve(http::body_writer& to);

  common::context& page_;
  const common::held_permit place_;
  common::actor_bridge& bridge_ = common::actor_bridge::here();
  const std::unique_ptr<common::actor_bridge::inbox> news_ =
      bridge_.open_inbox();
  std::vector<watched> watched_;
  /// At most an answer of each call: none begins while the client is slow.
  std::string unsent_;
  steady_time last_told_{};
  std::size_t under_way_ = 0;
  boost::asio::steady_timer all_done_{
      bridge_.io(), boost::asio::steady_timer::time_point::max()};
  std::exception_ptr failure_;
};

void event_stream::tell(std::string_view name, std::string_view data) {
  unsent_.append("event: ").append(name);
  unsent_.append("\ndata: ").append(data).append("\n\n");
  last_told_ = now();
}

awaitable<void> event_stream::look_at(std::size_t index) {
  auto& one = watched_[index];
  const auto began = now();
  const auto why = one.told ? relay::purpose::again : relay::purpose::first;
  const auto said =
      co_await parts_of(page_).to_apis->make(page_, one.wanted, why);
  const milliseconds pause = (now() - began) * pause_factor;
  std::string data;
  std::function<void()> encode = [&] {
    // Refusals tell the time, which is no news.
    const auto hash = said.status == 403
                          ? said.status
                          : std::hash<std::string>{}(said.body) + said.status;
    if (std::exchange(one.told, hash) == hash)
      return;
    common::json_out(data)
        .object()
        .member("call", index)
        .member("status", said.status)
        .member("body", said.body)
        .end();
  };
  const auto ran =
      co_await common::offload_if_large(said.body.size(), std::move(encode));
  one.due = now() + std::clamp(pause, pause_min, pause_max);
  if (ran && !data.empty())
    tell("answer", data);
}

steady_time event_stream::begin_due_calls() {
  const auto ended = [this](const std::exception_ptr& thrown) {
    if (thrown)
      failure_ = thrown;
    if (--under_way_ == 0)
      all_done_.cancel();
    news_->wake();
  };
  auto next = now() + pause_min;
  for (std::size_t i = 0; i < watched_.size(); ++i) {
    if (watched_[i].due <= now()) {
      watched_[i].due = steady_time::max();
      ++under_way_;
      boost::asio::co_spawn(bridge_.io(), look_at(i), ended);
    }
    next = std::min(next, watched_[i].due);
  }
  return next;
}

awaitable<void> event_stream::serve(http::body_writer& to) {
  const auto& to_apis = *parts_of(page_).to_apis;
  std::string session;
  while (!page_.client_gone() && !failure_) {
    // Strangers must not hold the places of those who are logged in.
    const bool may_stay = !to_apis.asks_who() || to_apis.user_of(page_.request);
    if (auto json = session_json(page_); json != session) {
      session = std::move(json);
      tell("session", session);
    }
    if (now() - last_told_ >= beat_every)
      tell("beat", "null");
    const auto events = std::exchange(unsent_, {});
    const bool is_open = co_await to.write(events);
    if (!is_open || !may_stay)
      co_return;
    co_await news_->wait(begin_due_calls(), page_.client);
  }
}

awaitable<void> event_stream::run(http::body_writer& to) {
  try {
    co_await serve(to);
  } catch (...) {
    failure_ = std::current_exception();
  }
  // They use the request, which goes when this ends.
  boost::system::error_code ignored;
  if (under_way_ != 0)
    co_await all_done_.async_wait(
        boost::asio::redirect_error(boost::asio::use_awaitable, ignored));
  if (failure_)
    std::rethrow_exception(failure_);
}

} // namespace

awaitable<http::response> watch(common::context& c,
                                const common::json_value& body) {
  auto calls = read_calls(body, calls_max);
  if (!calls)
    co_return refuse(400, calls.error().message);
  if (std::ranges::any_of(*calls, [](const call& one) {
        return one.verb != http::method::get;
      }))
    co_return refuse(400, "only GET requests can be watched");
  const auto events = std::make_shared<event_stream>(c, std::move(*calls));
  if (!events->has_place())
    co_return refuse(503, "too many console pages are open on this node; close "
                          "some or use another node");
  auto answer =
      http::stream(200, "text/event-stream",
                   [events](http::body_writer& to) { return events->run(to); });
  // nginx would hold events back otherwise.
  answer.headers.emplace_back("X-Accel-Buffering", "no");
  co_return answer;
}

} // namespace muster::console
