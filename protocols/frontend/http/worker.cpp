#include "protocols/frontend/http/worker.hpp"

#include <algorithm>
#include <utility>

#include "protocols/base/http/response_writer.hpp"
#include "protocols/frontend/http/http2_exchange.hpp"
#include "protocols/frontend/http/session.hpp"

namespace muster::http {

namespace {

constexpr milliseconds sweep_interval_max{1000};
constexpr milliseconds sweep_interval_min{10};

milliseconds sweep_interval(const limits& l) {
  const auto shortest =
      std::min({l.head_timeout, l.body_timeout, l.body_total_timeout,
                l.write_timeout, l.idle_timeout});
  return std::clamp(shortest / 4, sweep_interval_min, sweep_interval_max);
}

std::size_t share(std::size_t total, std::size_t threads) {
  return (total + threads - 1) / threads;
}

/// One writer per counter.
void bump(std::atomic<std::size_t>& n, std::size_t by) noexcept {
  n.store(n.load(std::memory_order_relaxed) + by, std::memory_order_relaxed);
}

} // namespace

struct worker::sessions {
  boost::intrusive::list<session> all;
};

worker::worker(std::shared_ptr<server_core> core, std::size_t index)
    : core_(std::move(core)), index_(index), sweeper_(io().get_executor()),
      sweep_interval_(sweep_interval(core_->settings.limits)),
      http2_(http2_settings(core_->settings),
             [this](http2::stream& to) {
               auto made =
                   std::make_shared<http2_exchange>(shared_from_this(), to);
               made->begin();
               return made;
             }),
      sessions_(std::make_unique<sessions>()),
      requests_max_(
          share(core_->settings.limits.requests_max, core_->pool.size())),
      held_max_(share(core_->settings.limits.held_max, core_->pool.size())) {
  // nop
}

worker::~worker() = default;

void worker::drain() {
  draining_ = true;
  for (auto& s : sessions_->all)
    s.drain();
  http2_.drain();
}

void worker::abort() {
  for (auto& s : sessions_->all)
    s.abort();
  http2_.abort();
}

void worker::welcome(tcp_socket socket, net::admission::place place) {
  if (draining_)
    return;
  auto s = std::make_shared<session>(shared_from_this(), std::move(socket),
                                     std::move(place));
  core_->pool.spawn(index_, [s] { return s->run(); });
}

void worker::add(session& s) {
  const bool first = sessions_->all.empty();
  sessions_->all.push_back(s);
  if (first)
    arm_sweeper();
}

void worker::remove(session& s) {
  sessions_->all.erase(sessions_->all.iterator_to(s));
}

void worker::arm_sweeper() {
  sweeper_.expires_after(sweep_interval_);
  sweeper_.async_wait(
      [weak = weak_from_this()](const boost::system::error_code& ec) {
        if (const auto me = weak.lock(); me && !ec)
          me->sweep();
      });
}

void worker::sweep() {
  const auto now = std::chrono::steady_clock::now();
  for (auto& s : sessions_->all)
    s.sweep(now);
  if (!sessions_->all.empty())
    arm_sweeper();
}

std::string_view worker::date(io_time now) {
  if (now >= date_until_) {
    const auto wall = core_->node.time().wall();
    date_ = http_date(wall);
    date_until_ = now + std::chrono::seconds{1}
                  - (wall - std::chrono::floor<std::chrono::seconds>(wall));
  }
  return date_;
}

bool worker::enter_request(bool held) {
  auto& counts = core_->counts[index_];
  auto& n = held ? counts.held : counts.in_work;
  if (n.load(std::memory_order_relaxed) >= (held ? held_max_ : requests_max_))
    return false;
  bump(n, 1);
  return true;
}

void worker::leave_request(bool held) {
  auto& counts = core_->counts[index_];
  bump(held ? counts.held : counts.in_work, std::size_t(0) - 1);
}

bool worker::is_queue_full() const noexcept {
  return core_->counts[index_].queued.load(std::memory_order_relaxed)
         >= requests_max_;
}

void worker::enter_queue() noexcept {
  auto& counts = core_->counts[index_];
  bump(counts.queued, 1);
  bump(counts.in_work, std::size_t(0) - 1);
}

void worker::leave_queue() noexcept {
  auto& counts = core_->counts[index_];
  bump(counts.in_work, 1);
  bump(counts.queued, std::size_t(0) - 1);
}

} // namespace muster::http
