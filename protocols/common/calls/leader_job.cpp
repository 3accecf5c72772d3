#include "protocols/common/calls/leader_job.hpp"

#include <algorithm>
#include <atomic>
#include <limits>
#include <mutex>
#include <utility>

#include <boost/asio/post.hpp>

#include "protocols/common/calls/io_pool.hpp"

namespace muster::common {

namespace {

/// Nobody tells of a new leader. Also the pause after a failure.
constexpr std::uint64_t look_every_ms = 250;
constexpr auto no_deadline = std::numeric_limits<std::uint64_t>::max();

} // namespace

struct leader_job::state : std::enable_shared_from_this<state> {
  explicit state(api::node& of) : node(of) {}

  bool leads() const {
    return !is_stopped && node.state() == api::node_state::serving
           && (node.facts().standalone
               || node.group(partition_id{0}).leader == node.members()->self);
  }

  std::uint64_t now_ms() const { return to_unix_ms(node.time().wall()); }

  steady_time in_ms(std::uint64_t ms) const {
    return node.time().steady() + milliseconds{ms};
  }

  void raise(std::atomic<bool>& flag) {
    if (flag.exchange(true))
      return;
    const std::scoped_lock held(lock);
    if (io)
      boost::asio::post(*io, [self = shared_from_this()] {
        if (self->pause)
          self->pause->wake();
      });
  }

  /// A node that does not lead is not disturbed; its first round sees all.
  void wake() {
    if (has_led)
      raise(is_wanted);
  }

  /// One round, if one is due. -> when to look again
  boost::asio::awaitable<steady_time> look(const round& work) {
    const bool is_leader = leads();
    const bool has_begun = !has_led.exchange(is_leader);
    is_first = is_leader && (is_first || has_begun);
    const bool has_news = is_wanted.exchange(false);
    const bool insists = is_wanted_anywhere.exchange(false);
    if (insists || is_first
        || (is_leader && (has_news || due_ms <= now_ms()))) {
      due_ms = no_deadline;
      if (co_await work(is_first)) {
        is_first = false;
      } else {
        is_wanted = true;
        if (insists)
          is_wanted_anywhere = true;
        not_before = in_ms(look_every_ms);
      }
    }
    const auto now = now_ms();
    const auto left =
        is_leader ? std::max(due_ms.load(), now) - now : no_deadline;
    co_return in_ms(std::min(left, look_every_ms));
  }

  static boost::asio::awaitable<void> run(std::shared_ptr<state> self,
                                          round work) {
    const auto inbox = actor_bridge::here().open_inbox();
    self->pause = inbox.get();
    while (!self->is_stopped) {
      auto until = self->not_before;
      if (until <= self->node.time().steady())
        until = co_await self->look(work);
      co_await inbox->wait(until);
    }
    self->pause = nullptr;
  }

  api::node& node;
  std::mutex lock;
  boost::asio::io_context* io = nullptr; ///< by `lock`; null once stopped
  std::atomic<bool> is_stopped{false};
  std::atomic<bool> has_led{false}; ///< at the last look
  std::atomic<bool> is_wanted{false};
  std::atomic<bool> is_wanted_anywhere{false};
  std::atomic<std::uint64_t> due_ms{no_deadline};

  // On its own thread.
  actor_bridge::inbox* pause = nullptr;
  bool is_first = false;
  steady_time not_before{};
};

leader_job::leader_job(api::node& node)
    : state_(std::make_shared<state>(node)) {}

void leader_job::wake_on(const listen_to_rows& listen, table_id table) {
  listening_.push_back(
      listen(table, [self = state_](partition_id, const model::row_changed&) {
        self->wake();
      }));
}

void leader_job::start(io_pool& pool, std::size_t thread, round work) {
  {
    const std::scoped_lock held(state_->lock);
    state_->io = &pool.io(thread);
  }
  pool.spawn(thread, [self = state_, each = std::move(work)] {
    return state::run(self, each);
  });
}

void leader_job::stop() {
  listening_.clear();
  state_->raise(state_->is_stopped);
  const std::scoped_lock held(state_->lock);
  state_->io = nullptr;
}

void leader_job::wake() const {
  state_->wake();
}

void leader_job::wake_anywhere() const {
  state_->raise(state_->is_wanted_anywhere);
}

void leader_job::wake_at(std::uint64_t unix_ms) const {
  state_->due_ms = unix_ms;
}

bool leader_job::leads() const {
  return state_->leads();
}

bool leader_job::is_stopped() const {
  return state_->is_stopped;
}

} // namespace muster::common
