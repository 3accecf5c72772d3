#include "protocols/frontend/pipeline/access_monitor.hpp"

#include <boost/asio/steady_timer.hpp>

#include "protocols/base/async/actor_bridge.hpp"

namespace muster::pipeline {

struct access_monitor::timer {
  boost::asio::steady_timer next{common::actor_bridge::here().io()};
};

access_monitor::access_monitor(chain by, const request_view& request,
                               common::admitted caller, milliseconds interval)
    : chain_(by), request_(&request), who_(std::move(caller)),
      interval_(interval), allowed_(who_.caller) {}

access_monitor::~access_monitor() = default;

void access_monitor::start(std::function<void(const denial&)> end) {
  end_ = std::move(end);
  if (chain_.guards(request_->needs) && !timer_)
    schedule();
}

void access_monitor::stop() {
  request_ = nullptr;
  timer_.reset();
  end_ = nullptr;
  poll_ = nullptr;
  if (!denied_)
    denied_ = denial{denial::cause::closed,
                     {errc::cancelled, "the request has ended"}};
}

void access_monitor::on_interval(std::function<void()> poll) {
  poll_ = std::move(poll);
  if (poll_ && request_ != nullptr && !timer_)
    schedule();
}

const std::optional<denial>& access_monitor::check() {
  if (denied_)
    return denied_;
  auto renewed = chain_.renew(who_);
  // Principals are immutable, so the same one has the same permissions.
  if (renewed.who == allowed_.who)
    return denied_;
  if (auto fine = requirement_ ? requirement_(renewed) : result<void>{}; !fine)
    denied_ = denial{denial::cause::permission, std::move(fine.error())};
  else
    denied_ = chain_.authorize(*request_, renewed);
  if (!denied_)
    allowed_ = std::move(renewed);
  return denied_;
}

void access_monitor::schedule() {
  if (!timer_)
    timer_ = std::make_unique<timer>();
  timer_->next.expires_after(interval_);
  timer_->next.async_wait(
      [weak = weak_from_this()](const boost::system::error_code& cancelled) {
        if (const auto self = weak.lock(); self && !cancelled)
          self->tick();
      });
}

void access_monitor::tick() {
  if (request_ == nullptr)
    return;
  if (check() && end_)
    return std::exchange(end_, nullptr)(*denied_);
  schedule();
  // The call may end the request, which removes the function.
  if (const auto poll = poll_)
    poll();
}

} // namespace muster::pipeline
