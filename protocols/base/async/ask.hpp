#pragma once

#include <concepts>
#include <memory>
#include <typeinfo>
#include <utility>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "actors/api/actor_handle.hpp"
#include "actors/api/messages.hpp"
#include "protocols/base/async/actor_bridge.hpp"

/// Sends requests from a front end's coroutine to an actor.
namespace muster::common {

namespace detail {

/// Messages that carry `request_meta` state their own deadline.
template <class Message>
concept has_meta = requires(const Message& m) {
  { m.meta.deadline } -> std::convertible_to<steady_time>;
};

template <class Answer, class Handler>
class typed_ask final : public pending_ask {
public:
  typed_ask(Handler handler, trace::span traced)
      : handler_(std::move(handler)), traced_(std::move(traced)) {}
  void complete(caf::mailbox_element& response) override {
    finish(api::take_response<Answer>(response));
  }
  void fail(error why) override { finish(std::unexpected(std::move(why))); }

private:
  void finish(result<Answer>&& response) {
    if (!response)
      traced_.fail(response.error().code);
    traced_.end();
    std::move(handler_)(std::move(response));
  }

  Handler handler_;
  trace::span traced_;
};

template <class Answer, class Handle, class Message, class Handler>
void start_ask(const Handle& target, Message&& message, Handler handler) {
  auto& here = actor_bridge::here();
  auto deadline = here.default_deadline();
  trace::span traced;
  if constexpr (has_meta<Message>) {
    if (message.meta.deadline != steady_time{})
      deadline = message.meta.deadline;
    if (message.meta.trace.is_sampled())
      traced = trace::span::ask(message.meta.trace, typeid(Message));
  }
  std::unique_ptr<pending_ask> ask =
      std::make_unique<typed_ask<Answer, Handler>>(std::move(handler),
                                                   std::move(traced));
  if (!target) {
    here.fail_later(std::move(ask),
                    {errc::unavailable,
                     "an internal component is not running; retry later"});
    return;
  }
  const auto id = here.enter(std::move(ask), deadline);
  if (!id)
    return;
  api::enqueue_message(*target, here.handle(), *id, message);
}

} // namespace detail

/// Sends `message` to `target` and waits for its typed answer without holding a
/// thread:
///
///     api::publish_instances message{meta, client_id, owner, instances};
///     auto r = co_await ask(slot->actor(), std::move(message));
///
/// Build the message in a statement of its own: GCC 12 destroys a braced
/// aggregate twice when it is written inside a co_await expression.
///
/// Must run on a thread that has an `actor_bridge` (every io_context thread of
/// the front-ends has one). The answer's type follows from the actor's
/// interface. The deadline is `message.meta.deadline`, or the actor bridge's
/// default if there is none. Never throws. Errors: what the actor answered;
/// `unavailable` if the handle is null or the actor is dead,
/// `deadline_exceeded` when the deadline passed, `resource_exhausted` when this
/// thread's limit on pending requests is reached.
template <class Handle, class Message>
auto ask(Handle target, Message message)
    -> boost::asio::awaitable<result<api::response_to<Handle, Message>>> {
  using response_type = api::response_to<Handle, Message>;
  return boost::asio::async_initiate<const boost::asio::use_awaitable_t<>,
                                     void(result<response_type>)>(
      [](auto done, Handle to, Message what) {
        detail::start_ask<response_type>(to, std::move(what), std::move(done));
      },
      boost::asio::use_awaitable, std::move(target), std::move(message));
}

/// Sends without waiting for an answer (fire and forget). Any thread.
template <class Handle, class Message>
  requires requires { typename api::response_to<Handle, Message>; }
void tell(const Handle& target, Message message) {
  if (target)
    api::enqueue_message(*target, {}, 0, message);
}

} // namespace muster::common
