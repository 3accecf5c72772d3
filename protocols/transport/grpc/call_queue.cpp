#include "protocols/transport/grpc/call_queue.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace muster::rpc {

call_queue::flow::flow(std::string_view address)
    : bucket_(std::hash<std::string_view>{}(address) % buckets) {}

call_queue::call_queue(const common::overload_rules& rules,
                       std::size_t capacity)
    : rules_(rules), capacity_(capacity) {
  // The rest is for the clients that arrive while others use all of this.
  rules_.calls = std::min(rules_.calls, capacity / 2);
}

bool call_queue::try_start(flow& sender) {
  if (rules_.calls == 0 || !sender.waiting_.empty() || !has_room(sender))
    return false;
  ++running_;
  ++sender.running_;
  count_activity(sender);
  return true;
}

bool call_queue::push(flow& sender, std::weak_ptr<void> call, time_point now) {
  auto& calls = sender.waiting_;
  if (waiting_ >= capacity_ && calls.size() >= share_of(sender, capacity_))
    return false;
  clock_.advance(now);
  if (calls.empty()) {
    sender.backlog_since_ = clock_.elapsed();
    sender.is_overloaded_ = false;
  }
  // Refuse at once, so that the client does not first wait for the refusal.
  if (sender.is_overloaded_ && calls.size() >= rules_.connection_calls
      && clock_.elapsed() - calls.front().since >= rules_.max_wait / 4)
    return false;
  calls.push_back({std::move(call), clock_.elapsed()});
  ++waiting_;
  count_activity(sender);
  return true;
}

bool call_queue::is_ready(const flow& sender) const {
  return !sender.waiting_.empty() && has_room(sender);
}

std::optional<call_queue::taken_call> call_queue::pop(flow& sender,
                                                      time_point now) {
  if (!is_ready(sender))
    return std::nullopt;
  clock_.advance(now);
  const auto& first = sender.waiting_.front();
  taken_call next{.call = first.call.lock(),
                  .is_refused = rules_.is_excess_call(
                      {.waited = clock_.elapsed() - first.since,
                       .backlog = clock_.elapsed() - sender.backlog_since_})};
  sender.waiting_.pop_front();
  --waiting_;
  sender.is_overloaded_ = sender.is_overloaded_ || next.is_refused;
  if (next.call && !next.is_refused) {
    ++running_;
    ++sender.running_;
  }
  count_activity(sender);
  return next;
}

void call_queue::finish(flow& sender) {
  --running_;
  --sender.running_;
  count_activity(sender);
}

void call_queue::count_activity(flow& sender) {
  const bool is_active = sender.running_ > 0 || !sender.waiting_.empty();
  if (std::exchange(sender.is_active_, is_active) == is_active)
    return;
  auto& flows = active_flows_[sender.bucket_];
  if (is_active && flows++ == 0)
    ++active_addresses_;
  if (!is_active && --flows == 0)
    --active_addresses_;
}

std::size_t call_queue::share_of(const flow& sender, std::size_t total) const {
  const auto parts = active_addresses_ * active_flows_[sender.bucket_];
  return std::max(rules_.connection_calls,
                  total / std::max<std::size_t>(parts, 1));
}

bool call_queue::has_room(const flow& sender) const {
  if (running_ < rules_.calls || sender.running_ == 0)
    return true;
  return running_ < capacity_ - capacity_ / 4
         && sender.running_ < share_of(sender, rules_.calls);
}

} // namespace muster::rpc
