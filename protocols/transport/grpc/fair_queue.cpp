#include "protocols/transport/grpc/fair_queue.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace muster::rpc {

fair_queue::flow::flow(std::string_view address)
    : bucket_(std::hash<std::string_view>{}(address) % buckets) {}

fair_queue::fair_queue(const common::overload_rules& rules,
                       std::size_t capacity)
    : rules_(rules), capacity_(capacity) {
  // The rest is for the clients that arrive while others use all of this.
  rules_.calls = std::min(rules_.calls, capacity / 2);
}

bool fair_queue::try_start(flow& of) {
  if (started_in_round_ >= rules_.calls || has_ready() || !of.waiting_.empty()
      || !has_room(of))
    return false;
  ++started_in_round_;
  ++running_;
  ++of.running_;
  set_active(of, true);
  return true;
}

bool fair_queue::push(const std::shared_ptr<flow>& of, std::weak_ptr<void> call,
                      time_point now) {
  if (waiting_ >= capacity_ && of->waiting_.size() >= share_of(*of, capacity_))
    return false;
  clock_.advance(now);
  if (of->waiting_.empty()) {
    of->backlog_since_ = clock_.elapsed();
    of->is_overloaded_ = false;
  }
  // Refuse at once, so that the client does not first wait for the refusal.
  if (of->is_overloaded_ && of->waiting_.size() >= rules_.connection_calls
      && clock_.elapsed() - of->waiting_.front().since >= rules_.max_wait / 4)
    return false;
  of->waiting_.push_back({std::move(call), clock_.elapsed()});
  ++waiting_;
  update(of);
  return true;
}

std::optional<fair_queue::turn> fair_queue::pop(time_point now) {
  if (ready_.empty())
    return std::nullopt;
  clock_.advance(now);
  const auto of = std::move(ready_.begin()->second);
  ready_.erase(ready_.begin());
  of->is_scheduled_ = false;
  virtual_time_ = of->tag_;
  const auto& first = of->waiting_.front();
  turn out{.call = first.call.lock(),
           .is_refused = clock_.elapsed() - of->backlog_since_ >= rules_.after
                         && clock_.elapsed() - first.since >= rules_.max_wait};
  of->waiting_.pop_front();
  --waiting_;
  of->is_overloaded_ = of->is_overloaded_ || out.is_refused;
  // Refusals are free, so that a flow gets rid of all its old calls at once.
  if (out.call && !out.is_refused) {
    ++running_;
    ++of->running_;
    of->tag_ += active_flows_[of->bucket_];
  }
  update(of);
  return out;
}

void fair_queue::finish(const std::shared_ptr<flow>& of) {
  --running_;
  --of->running_;
  update(of);
}

void fair_queue::set_active(flow& of, bool is_active) {
  if (std::exchange(of.is_active_, is_active) == is_active)
    return;
  auto& flows = active_flows_[of.bucket_];
  if (is_active && flows++ == 0)
    ++active_addresses_;
  if (!is_active && --flows == 0)
    --active_addresses_;
}

std::size_t fair_queue::share_of(const flow& of, std::size_t total) const {
  const auto parts = active_addresses_ * active_flows_[of.bucket_];
  return std::max(rules_.connection_calls,
                  total / std::max<std::size_t>(parts, 1));
}

bool fair_queue::has_room(const flow& of) const {
  if (running_ < rules_.calls || of.running_ == 0)
    return true;
  return running_ < capacity_ - capacity_ / 4
         && of.running_ < share_of(of, rules_.calls);
}

/// A flow without room has calls in progress, so `finish` comes back to it.
void fair_queue::update(const std::shared_ptr<flow>& of) {
  set_active(*of, of->running_ > 0 || !of->waiting_.empty());
  if (of->waiting_.empty() || of->is_scheduled_ || !has_room(*of))
    return;
  of->is_scheduled_ = true;
  of->tag_ = std::max(of->tag_, virtual_time_);
  ready_.emplace(of->tag_, of);
}

} // namespace muster::rpc
