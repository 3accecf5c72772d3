#include "actors/support/accounts/ldap/login_queue.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

namespace muster::ldap {

namespace {

void wipe(std::string& text) {
  explicit_bzero(text.data(), text.size());
}

std::unexpected<error> stopping() {
  return fail(errc::unavailable, "this node is stopping");
}

} // namespace

login_queue::login_queue(waiter ask, const queue_limits& limits)
    : ask_(std::move(ask)), waiting_max_(limits.waiting_max) {
  for (unsigned i = 0; i < std::max(1U, limits.threads); ++i)
    threads_.emplace_back([this](const std::stop_token& stop) { work(stop); });
}

void login_queue::log_in(std::string name, std::string password,
                         callback then) {
  const auto entered = [&]() -> result<void> {
    const std::lock_guard lock(mutex_);
    if (is_stopped_)
      return stopping();
    if (waiting_.size() >= waiting_max_)
      return fail(errc::resource_exhausted,
                  "too many logins in progress; retry later");
    waiting_.push_back({std::move(name), std::move(password), std::move(then)});
    return {};
  }();
  if (entered) {
    changed_.notify_one();
    return;
  }
  wipe(password);
  then(std::unexpected(entered.error()));
}

void login_queue::stop() {
  std::deque<job> left;
  std::vector<std::jthread> threads;
  {
    const std::lock_guard lock(mutex_);
    is_stopped_ = true;
    left.swap(waiting_);
    threads.swap(threads_);
  }
  for (auto& each : threads)
    each.request_stop();
  for (auto& each : left) {
    wipe(each.password);
    each.then(stopping());
  }
  // The threads are joined here.
}

void login_queue::work(const std::stop_token& stop) {
  for (;;) {
    job now;
    {
      std::unique_lock lock(mutex_);
      if (!changed_.wait(lock, stop, [this] { return !waiting_.empty(); }))
        return;
      now = std::move(waiting_.front());
      waiting_.pop_front();
    }
    auto who = ask_(now.name, now.password, stop);
    wipe(now.password);
    now.then(std::move(who));
  }
}

} // namespace muster::ldap
