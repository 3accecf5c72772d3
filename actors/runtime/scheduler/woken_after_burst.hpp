#pragma once

#include <memory>
#include <utility>

#include <caf/detail/private_thread.hpp>
#include <caf/detail/sync_request_bouncer.hpp>
#include <caf/mailbox_element.hpp>

#include "actors/api/burst.hpp"

namespace muster::scheduling {

/// The base of a detached actor that works in batches. A thread that sends to
/// it during an `api::burst` wakes it only at the end. Otherwise it would start
/// with the first message, and leave the others to a second batch.
template <class Actor>
class woken_after_burst : public Actor {
public:
  using Actor::Actor;
  using Actor::enqueue;

  void enqueue(caf::mailbox_element_ptr message,
               caf::execution_unit* context) override {
    if (!this->getf(Actor::is_detached_flag)) {
      Actor::enqueue(std::move(message), context);
      return;
    }
    const auto request = message->mid;
    const auto source = message->sender;
    using enum caf::intrusive::inbox_result;
    const auto pushed = this->mailbox().push_back(std::move(message));
    if (pushed == queue_closed && request.is_request())
      caf::detail::sync_request_bouncer{caf::exit_reason()}(source, request);
    if (pushed != unblocked_reader)
      return;
    // The actor's thread releases this reference after it has run.
    intrusive_ptr_add_ref(this->ctrl());
    const auto waiting =
        std::make_shared<sleeping_thread>(this->private_thread_);
    if (!api::burst::hold(waiting))
      waiting->wake();
  }

private:
  class sleeping_thread final : public api::sleeper {
  public:
    explicit sleeping_thread(caf::detail::private_thread* thread)
        : thread_(thread) {}
    void wake() override { thread_->resume(); }

  private:
    caf::detail::private_thread* thread_;
  };
};

} // namespace muster::scheduling
