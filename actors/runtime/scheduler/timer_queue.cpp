#include "actors/runtime/scheduler/timer_queue.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

#include <caf/abstract_actor.hpp>
#include <caf/actor_control_block.hpp>
#include <caf/group.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/sec.hpp>
#include <caf/system_messages.hpp>

namespace muster::scheduling {

namespace {

/// Timers that follow each other more closely share a wake-up.
constexpr std::chrono::milliseconds shortest_sleep{1};

/// CAF does not cancel the timeout of a request that has its response. Long
/// timeouts therefore fire together, instead of waking two threads each.
constexpr std::chrono::seconds long_timeout{1};
using long_timeout_step =
    std::chrono::duration<std::int64_t, std::ratio<1, 20>>;

template <class Message>
timer_queue::action sending_to(caf::abstract_actor* self, caf::message_id id,
                               Message message) {
  return [to = caf::strong_actor_ptr(self->ctrl()), id,
          message = std::move(message)] {
    to->enqueue(to, id, caf::make_message(message), nullptr);
  };
}

} // namespace

void timer_queue::run() {
  time_point fired_at;
  std::unique_lock lock(mutex_);
  while (!is_stopped_) {
    const auto next = timers_.empty() ? time_point::max()
                                      : std::max(timers_.begin()->first,
                                                 fired_at + shortest_sleep);
    if (const auto at = now(); at >= next) {
      fired_at = at;
      auto due = take_due(at);
      lock.unlock();
      for (auto& fire : due)
        fire();
      due.clear();
      lock.lock();
      continue;
    }
    sleeps_until_ = next;
    if (timers_.empty())
      changed_.wait(lock);
    else
      changed_.wait_until(lock, next);
    sleeps_until_ = time_point::min();
  }
}

void timer_queue::stop() {
  const std::lock_guard lock(mutex_);
  is_stopped_ = true;
  changed_.notify_all();
}

std::vector<timer_queue::action> timer_queue::take_due(time_point now) {
  std::vector<action> due;
  while (!timers_.empty() && timers_.begin()->first <= now) {
    auto& first = timers_.begin()->second;
    if (first.named)
      by_name_.erase(*first.named);
    due.push_back(std::move(first.fire));
    timers_.erase(timers_.begin());
  }
  return due;
}

void timer_queue::add(time_point due, timer made) {
  schedule::node_type replaced;
  std::unique_lock lock(mutex_);
  const auto added = timers_.emplace(due, std::move(made));
  if (const auto& named = added->second.named)
    if (const auto [known, is_new] = by_name_.emplace(*named, added); !is_new)
      replaced = timers_.extract(std::exchange(known->second, added));
  const bool wakes = due < sleeps_until_;
  if (wakes)
    sleeps_until_ = time_point::min();
  lock.unlock();
  if (wakes)
    changed_.notify_one();
}

void timer_queue::cancel(const name& first, const name& last) {
  std::vector<schedule::node_type> canceled;
  const std::lock_guard lock(mutex_);
  for (auto next = by_name_.lower_bound(first);
       next != by_name_.end() && next->first <= last;
       next = by_name_.erase(next))
    canceled.push_back(timers_.extract(next->second));
}

void timer_queue::call_at(time_point due, action fire) {
  add(due, {std::move(fire), std::nullopt});
}

void timer_queue::set_ordinary_timeout(time_point due,
                                       caf::abstract_actor* self,
                                       caf::atom_value type, std::uint64_t id) {
  add(due,
      {sending_to(self, caf::make_message_id(), caf::timeout_msg{type, id}),
       name{self->id(), kind::ordinary, std::to_underlying(type)}});
}

void timer_queue::set_multi_timeout(time_point due, caf::abstract_actor* self,
                                    caf::atom_value type, std::uint64_t id) {
  std::unique_lock lock(mutex_);
  const auto number = ++multi_count_;
  lock.unlock();
  add(due,
      {sending_to(self, caf::make_message_id(), caf::timeout_msg{type, id}),
       name{self->id(), kind::multi, number}});
}

void timer_queue::set_request_timeout(time_point due, caf::abstract_actor* self,
                                      caf::message_id id) {
  if (due - now() >= long_timeout)
    due = std::chrono::ceil<long_timeout_step>(due);
  add(due, {sending_to(self, id, caf::make_error(caf::sec::request_timeout)),
            name{self->id(), kind::request, id.request_id().integer_value()}});
}

void timer_queue::cancel_ordinary_timeout(caf::abstract_actor* self,
                                          caf::atom_value type) {
  const name one{self->id(), kind::ordinary, std::to_underlying(type)};
  cancel(one, one);
}

void timer_queue::cancel_request_timeout(caf::abstract_actor* self,
                                         caf::message_id id) {
  const name one{self->id(), kind::request, id.request_id().integer_value()};
  cancel(one, one);
}

void timer_queue::cancel_timeouts(caf::abstract_actor* self) {
  cancel(
      {self->id(), kind::ordinary, 0},
      {self->id(), kind::request, std::numeric_limits<std::uint64_t>::max()});
}

void timer_queue::schedule_message(time_point due,
                                   caf::strong_actor_ptr receiver,
                                   caf::mailbox_element_ptr content) {
  call_at(due,
          [to = std::move(receiver), element = std::move(content)]() mutable {
            to->enqueue(std::move(element), nullptr);
          });
}

void timer_queue::schedule_message(time_point due, caf::group target,
                                   caf::strong_actor_ptr sender,
                                   caf::message content) {
  call_at(due, [to = std::move(target), from = std::move(sender),
                message = std::move(content)]() mutable {
    to.get()->enqueue(std::move(from), caf::make_message_id(),
                      std::move(message), nullptr);
  });
}

void timer_queue::cancel_all() {
  schedule canceled;
  const std::lock_guard lock(mutex_);
  by_name_.clear();
  canceled.swap(timers_);
}

} // namespace muster::scheduling
