#include "protocols/base/async/actor_bridge.hpp"

#include <algorithm>
#include <atomic>
#include <unordered_map>
#include <utility>

#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <caf/actor_cast.hpp>
#include <caf/actor_companion.hpp>
#include <caf/actor_system.hpp>
#include <caf/exit_reason.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/system_messages.hpp>

#include "actors/api/actor_runner.hpp"
#include "actors/api/burst.hpp"
#include "actors/api/row_events.hpp"
#include "actors/core/base/invariant.hpp"
#include "protocols/base/async/ask.hpp"

namespace muster::common {

namespace asio = boost::asio;

namespace {

thread_local actor_bridge* current = nullptr;

/// Request ids are slot and generation, so that a late answer to an ask that
/// was given up never reaches the slot's next user.
constexpr std::uint64_t slot_bits = 24;
constexpr std::uint64_t generation_max = (std::uint64_t{1} << 36) - 1;

constexpr auto never = steady_time::max();

} // namespace

// -- what actors send: a stack any thread may push to, taken whole
// -------------

class burst {
public:
  burst() = default;
  burst(const burst&) = delete;
  ~burst() {
    take([](caf::mailbox_element&) {});
  }

  /// True if it was empty: then somebody has to come for it.
  bool push(caf::mailbox_element_ptr element) noexcept {
    auto* node = element.release();
    auto* head = head_.load(std::memory_order_relaxed);
    do {
      node->next = head;
    } while (!head_.compare_exchange_weak(head, node, std::memory_order_release,
                                          std::memory_order_relaxed));
    return head == nullptr;
  }

  /// Calls `f` for each element, oldest first.
  template <class F>
  void take(F f) {
    caf::mailbox_element* newest =
        head_.exchange(nullptr, std::memory_order_acquire);
    caf::mailbox_element* oldest = nullptr;
    while (newest != nullptr) {
      auto* next = static_cast<caf::mailbox_element*>(newest->next);
      newest->next = oldest;
      oldest = newest;
      newest = next;
    }
    while (oldest != nullptr) {
      caf::mailbox_element_ptr element{oldest};
      oldest = static_cast<caf::mailbox_element*>(oldest->next);
      f(*element);
    }
  }

private:
  std::atomic<caf::mailbox_element*> head_{nullptr};
};

// -- actor bridge
// -------------------------------------------------------------------

struct actor_bridge::impl : api::sleeper,
                            std::enable_shared_from_this<actor_bridge::impl> {
  struct slot {
    std::unique_ptr<pending_ask> ask; ///< null: free
    steady_time deadline{};
    std::uint64_t generation = 1;
  };

  impl(asio::io_context& context, caf::actor_system& system, const clock& t,
       settings s)
      : io(context), time(t), conf(s), sweeper(context),
        handle(system.spawn<caf::actor_companion, caf::hidden>()),
        runner(api::make_runner(system, api::other_work::unbounded, [this] {
          post([me = shared_from_this()] { me->run_actors(); });
        })) {
    companion().on_enqueue([this](caf::mailbox_element_ptr element) {
      if (arrived.push(std::move(element)) && running_actors != this
          && !api::burst::hold(shared_from_this()))
        wake();
    });
  }

  /// Runs after the requests that are ready now, so that actors see batches.
  void run_actors() {
    if (!runner)
      return;
    running_actors = this;
    runner->run();
    running_actors = nullptr;
    drain();
  }

  void wake() override {
    post([me = shared_from_this()] { me->drain(); });
  }

  template <class F>
  void post(F f) {
    asio::post(io, std::move(f));
  }

  caf::actor_companion& companion() {
    return *static_cast<caf::actor_companion*>(
        caf::actor_cast<caf::abstract_actor*>(handle));
  }

  void drain() {
    arrived.take([this](caf::mailbox_element& e) { dispatch(e); });
  }

  void dispatch(caf::mailbox_element& element);
  void answered(caf::mailbox_element& element);
  template <class Fired>
  bool deliver(caf::mailbox_element& element);
  void lost(const caf::actor_addr& who);

  std::optional<std::uint64_t> enter(std::unique_ptr<pending_ask> ask,
                                     steady_time deadline);
  void fail_later(std::unique_ptr<pending_ask> ask, error why) {
    post([ask = std::move(ask), why = std::move(why)]() mutable {
      ask->fail(std::move(why));
    });
  }
  std::unique_ptr<pending_ask> release(std::size_t index);
  void arm_sweeper();
  void sweep();
  void fail_all(error why);

  void monitor(const caf::actor_addr& who, caf::abstract_actor* actor) {
    if (monitored[who]++ == 0)
      companion().monitor(actor, caf::message_priority::normal);
  }
  void demonitor(const caf::actor_addr& who) {
    const auto it = monitored.find(who);
    if (it != monitored.end() && --it->second == 0) {
      companion().demonitor(who);
      monitored.erase(it);
    }
  }

  asio::io_context& io;
  const clock& time;
  const settings conf;
  asio::steady_timer sweeper;
  bool sweeper_armed = false;
  bool closed = false;
  api::any_actor handle;
  burst arrived;
  std::unique_ptr<api::actor_runner> runner; ///< null after the bridge's end
  /// Responses from this bridge's own thread need no wake-up.
  static inline thread_local const impl* running_actors = nullptr;

  std::vector<slot> slots;
  std::vector<std::size_t> free_slots;
  std::size_t open = 0;
  steady_time earliest = never;

  std::uint64_t next_token = 1;
  std::unordered_map<std::uint64_t, inbox_impl*> inboxes;
  std::unordered_map<caf::actor_addr, std::size_t> monitored;
};

class actor_bridge::inbox_impl final : public actor_bridge::inbox {
public:
  inbox_impl(std::shared_ptr<impl> bridge, std::uint64_t token)
      : bridge_(std::move(bridge)), token_(token), timer_(bridge_->io) {
    bridge_->inboxes.emplace(token_, this);
  }
  ~inbox_impl() override;

  std::uint64_t token() const noexcept override { return token_; }

  asio::awaitable<result<api::done>>
  watch(api::config_group_actor group,
        std::vector<std::string> data_ids) override;
  asio::awaitable<result<naming::service_view_ptr>>
  watch(api::service_actor service) override;
  asio::awaitable<result<api::done>>
  watch(api::catalog_manager_actor table_actor,
        std::vector<std::string> names) override;

  asio::awaitable<void> wait(steady_time until) override;
  asio::awaitable<void> wait(steady_time until,
                             http::client_link& client) override;

  void wake() override {
    woken_ = true;
    timer_.cancel();
  }

  std::vector<std::shared_ptr<const api::config_fired>>
  take_configs() override {
    return std::exchange(configs_, {});
  }
  std::vector<std::shared_ptr<const api::service_fired>>
  take_services() override {
    return std::exchange(services_, {});
  }
  bool take_overflow() override { return std::exchange(overflowed_, false); }
  bool take_lost() override { return std::exchange(lost_, false); }

  void put(const std::shared_ptr<const api::config_fired>& fired) {
    keep(configs_, fired);
  }
  void put(const std::shared_ptr<const api::service_fired>& fired) {
    keep(services_, fired);
  }
  void put(const std::shared_ptr<const api::catalog_fired>&) { wake(); }
  bool watches(const caf::actor_addr& who) const {
    return std::ranges::find(monitored_, who) != monitored_.end();
  }
  void set_lost() {
    lost_ = true;
    timer_.cancel();
  }

private:
  template <class Fired>
  void keep(std::vector<Fired>& queue, const Fired& fired) {
    if (queue.size() < capacity)
      queue.push_back(fired);
    else
      overflowed_ = true;
    timer_.cancel();
  }
  bool has_news() const {
    return woken_ || lost_ || overflowed_ || !configs_.empty()
           || !services_.empty() || bridge_->closed;
  }
  template <class Handle>
  void remember(std::vector<Handle>& list, const Handle& watched);

  std::shared_ptr<impl> bridge_;
  const std::uint64_t token_;
  asio::steady_timer timer_;
  std::vector<std::shared_ptr<const api::config_fired>> configs_;
  std::vector<std::shared_ptr<const api::service_fired>> services_;
  std::vector<caf::actor_addr> monitored_;
  std::vector<api::config_group_actor> groups_;
  std::vector<api::service_actor> watched_services_;
  std::vector<api::catalog_manager_actor> row_subscribers_;
  bool woken_ = false;
  bool lost_ = false;
  bool overflowed_ = false;
};

// -- dispatch
// ------------------------------------------------------------------

void actor_bridge::impl::dispatch(caf::mailbox_element& element) {
  if (element.mid.is_response())
    return answered(element);
  if (deliver<api::config_fired>(element)
      || deliver<api::service_fired>(element)
      || deliver<api::catalog_fired>(element))
    return;
  const auto& content = element.content();
  if (content.match_elements<api::row_event>()) {
    const auto& event = content.get_as<api::row_event>(0);
    return event.to->receive(event);
  }
  if (content.match_elements<caf::down_msg>())
    lost(content.get_as<caf::down_msg>(0).source);
}

void actor_bridge::impl::answered(caf::mailbox_element& element) {
  const auto id = element.mid.request_id().integer_value();
  const auto index = id & ((std::uint64_t{1} << slot_bits) - 1);
  if (index >= slots.size() || slots[index].generation != id >> slot_bits
      || !slots[index].ask)
    return; // its deadline has passed
  release(index)->complete(element);
}

template <class Fired>
bool actor_bridge::impl::deliver(caf::mailbox_element& element) {
  auto& content = element.content();
  if (!content.match_elements<Fired>())
    return false;
  const auto fired = std::make_shared<const Fired>(
      content.shared() ? content.get_as<Fired>(0)
                       : std::move(content.get_mutable_as<Fired>(0)));
  for (const auto token : fired->tokens)
    if (const auto it = inboxes.find(token); it != inboxes.end())
      it->second->put(fired);
  return true;
}

void actor_bridge::impl::lost(const caf::actor_addr& who) {
  monitored.erase(who);
  for (const auto& [token, box] : inboxes)
    if (box->watches(who))
      box->set_lost();
}

// -- asks
// ----------------------------------------------------------------------

std::optional<std::uint64_t>
actor_bridge::impl::enter(std::unique_ptr<pending_ask> ask,
                          steady_time deadline) {
  if (closed || open >= conf.asks_max) {
    fail_later(std::move(ask),
               closed ? error{errc::unavailable, "this node is shutting down"}
                      : error{errc::resource_exhausted,
                              "too many requests in progress; retry later"});
    return std::nullopt;
  }
  if (free_slots.empty()) {
    free_slots.push_back(slots.size());
    slots.emplace_back();
  }
  const auto index = free_slots.back();
  free_slots.pop_back();
  auto& s = slots[index];
  s.ask = std::move(ask);
  s.deadline = deadline;
  ++open;
  earliest = std::min(earliest, deadline);
  arm_sweeper();
  return (s.generation << slot_bits) | index;
}

std::unique_ptr<pending_ask> actor_bridge::impl::release(std::size_t index) {
  auto& s = slots[index];
  s.generation = s.generation == generation_max ? 1 : s.generation + 1;
  free_slots.push_back(index);
  --open;
  return std::exchange(s.ask, nullptr);
}

void actor_bridge::impl::arm_sweeper() {
  if (sweeper_armed)
    return;
  sweeper_armed = true;
  sweeper.expires_after(conf.sweep);
  sweeper.async_wait(
      [weak = weak_from_this()](const boost::system::error_code& ec) {
        const auto me = weak.lock();
        if (ec || !me)
          return;
        me->sweeper_armed = false;
        me->sweep();
        if (me->open != 0)
          me->arm_sweeper();
      });
}

void actor_bridge::impl::sweep() {
  const auto now = time.steady();
  if (now < earliest)
    return;
  // Resumed coroutines change the table: collect first.
  std::vector<std::unique_ptr<pending_ask>> expired;
  earliest = never;
  for (std::size_t i = 0; i < slots.size(); ++i) {
    if (!slots[i].ask)
      continue;
    if (slots[i].deadline <= now)
      expired.push_back(release(i));
    else
      earliest = std::min(earliest, slots[i].deadline);
  }
  for (auto& ask : expired)
    ask->fail({errc::deadline_exceeded, "timed out waiting for a response"});
}

void actor_bridge::impl::fail_all(error why) {
  std::vector<std::unique_ptr<pending_ask>> left;
  for (std::size_t i = 0; i < slots.size(); ++i)
    if (slots[i].ask)
      left.push_back(release(i));
  for (auto& ask : left)
    ask->fail(why);
}

// -- inbox
// ---------------------------------------------------------------------

actor_bridge::inbox_impl::~inbox_impl() {
  bridge_->inboxes.erase(token_);
  const api::watcher me{bridge_->handle, token_};
  for (const auto& group : groups_)
    tell(group, api::unwatch_configs{me, {}});
  for (const auto& service : watched_services_)
    tell(service, api::unwatch_service{me});
  for (const auto& table_actor : row_subscribers_)
    tell(table_actor, api::unwatch_catalog{me});
  for (const auto& who : monitored_)
    bridge_->demonitor(who);
}

template <class Handle>
void actor_bridge::inbox_impl::remember(std::vector<Handle>& list,
                                        const Handle& watched) {
  if (std::ranges::find(list, watched) != list.end())
    return;
  list.push_back(watched);
  monitored_.push_back(watched.address());
  bridge_->monitor(watched.address(),
                   caf::actor_cast<caf::abstract_actor*>(watched));
}

asio::awaitable<result<api::done>>
actor_bridge::inbox_impl::watch(api::config_group_actor group,
                                std::vector<std::string> data_ids) {
  if (group)
    remember(groups_, group);
  api::watch_configs message{{bridge_->handle, token_}, std::move(data_ids)};
  co_return co_await ask(std::move(group), std::move(message));
}

asio::awaitable<result<naming::service_view_ptr>>
actor_bridge::inbox_impl::watch(api::service_actor service) {
  if (service)
    remember(watched_services_, service);
  api::watch_service message{{bridge_->handle, token_}};
  co_return co_await ask(std::move(service), std::move(message));
}

asio::awaitable<result<api::done>>
actor_bridge::inbox_impl::watch(api::catalog_manager_actor table_actor,
                                std::vector<std::string> names) {
  if (table_actor)
    remember(row_subscribers_, table_actor);
  api::watch_catalog message{{bridge_->handle, token_}, std::move(names)};
  co_return co_await ask(std::move(table_actor), std::move(message));
}

asio::awaitable<void> actor_bridge::inbox_impl::wait(steady_time until) {
  // Callers wait in loops: at the end of the process these must not starve
  // the thread.
  if (bridge_->closed)
    co_await asio::post(bridge_->io, asio::use_awaitable);
  while (!has_news()) {
    const auto now = bridge_->time.steady();
    if (now >= until)
      break;
    timer_.expires_after(until - now);
    boost::system::error_code ignored; // cancelled = there is news
    co_await timer_.async_wait(
        asio::redirect_error(asio::use_awaitable, ignored));
  }
  woken_ = false;
}

asio::awaitable<void>
actor_bridge::inbox_impl::wait(steady_time until, http::client_link& client) {
  if (client.gone())
    co_return;
  client.on_gone([this] { wake(); });
  co_await wait(until);
  client.on_gone({});
}

// -- the public side
// -----------------------------------------------------------

actor_bridge::actor_bridge(asio::io_context& io, caf::actor_system& system,
                           const clock& time, settings s)
    : impl_(std::make_shared<impl>(io, system, time, s)) {
  MUSTER_INVARIANT(s.asks_max < (std::size_t{1} << slot_bits),
                   "asks fit the request id's slot");
}

actor_bridge::actor_bridge(asio::io_context& io, caf::actor_system& system,
                           const clock& time)
    : actor_bridge(io, system, time, settings{}) {
  // nop
}

actor_bridge::~actor_bridge() {
  leave_thread();
  impl_->runner.reset();
  impl_->closed = true;
  // 0.17.6 declares disconnect() but its library does not have it.
  impl_->companion().on_enqueue(nullptr);
  impl_->companion().cleanup(caf::exit_reason::user_shutdown, nullptr);
  // Coroutines that still wait are destroyed with their io_context.
  impl_->slots.clear();
  impl_->sweeper.cancel();
}

actor_bridge& actor_bridge::here() {
  MUSTER_INVARIANT(current != nullptr,
                   "ask() on a thread without an actor bridge");
  return *current;
}

void actor_bridge::enter_thread() {
  current = this;
  impl_->runner->enter();
}

void actor_bridge::leave_thread() {
  if (current != this)
    return;
  current = nullptr;
  impl_->runner->leave();
}

asio::io_context& actor_bridge::io() noexcept {
  return impl_->io;
}

const clock& actor_bridge::time() const noexcept {
  return impl_->time;
}

steady_time actor_bridge::default_deadline() const {
  return impl_->time.steady() + impl_->conf.default_timeout;
}

const api::any_actor& actor_bridge::handle() const noexcept {
  return impl_->handle;
}

std::size_t actor_bridge::open_asks() const noexcept {
  return impl_->open;
}

std::size_t actor_bridge::open_inboxes() const noexcept {
  return impl_->inboxes.size();
}

std::unique_ptr<actor_bridge::inbox> actor_bridge::open_inbox() {
  return std::make_unique<inbox_impl>(impl_, impl_->next_token++);
}

void actor_bridge::close() {
  impl_->closed = true;
  impl_->fail_all({errc::unavailable, "this node is shutting down"});
  for (const auto& [token, box] : impl_->inboxes)
    box->wake();
}

std::optional<std::uint64_t>
actor_bridge::enter(std::unique_ptr<pending_ask> ask, steady_time deadline) {
  return impl_->enter(std::move(ask), deadline);
}

void actor_bridge::fail_later(std::unique_ptr<pending_ask> ask, error why) {
  impl_->fail_later(std::move(ask), std::move(why));
}

} // namespace muster::common
