#include "protocols/apis/console/events.hpp"

#include <algorithm>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "actors/core/model/apollo/numbers.hpp"
#include "actors/core/model/catalog/tables.hpp"
#include "protocols/apis/console/dependencies.hpp"
#include "protocols/apis/console/session.hpp"
#include "protocols/base/async/actor_bridge.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/pipeline/access_monitor.hpp"
#include "protocols/frontend/watch/adapters.hpp"

namespace muster::console {

namespace {

using boost::asio::awaitable;

constexpr std::size_t calls_max = 32;
/// A call is repeated after twenty times its duration, within these limits, so
/// that a long list does not cost the node more than a short one.
constexpr milliseconds pause_min{1'000}, pause_max{5'000};
constexpr int pause_factor = 20;
/// Replaces `pause_min` after an event.
constexpr milliseconds event_pause_min{100};
/// Heartbeats let the page and proxies tell a quiet node from a dead one.
constexpr milliseconds beat_every{3'000};

/// A table of partition 0 that the responses below a path are made from.
struct row_source {
  std::string_view path;
  table_id table;
  /// No other data changes these responses. They are still repeated after
  /// `pause_max`, because a token's expiry or a lost majority has no event.
  bool is_complete;
};

/// Configs, services, listeners, the audit log and the cluster's state have no
/// row events, so their calls are only repeated.
constexpr row_source row_sources[] = {
    {"/v1/kv/", model::catalog::kv_table::id, true},
    {"/v1/kv/", model::catalog::document_table::id, true},
    {"/v1/session/", model::catalog::session_table::id, true},
    {"/v1/session/", model::catalog::document_table::id, true},
    {"/v1/acl/", model::catalog::document_table::id, true},
    {"/nacos/v3/auth/", table_id::user, true},
    {"/nacos/v3/auth/", table_id::role_binding, true},
    {"/nacos/v3/auth/", table_id::permission, true},
    {"/nacos/v3/console/core/namespace", table_id::name_space, false},
    {"/openapi/v1/", model::apollo::notice_table, false}};

/// Used on the connection's thread. Calls run concurrently, so that one that
/// waits for an unresponsive member does not delay the others.
class event_stream final : private frontend::watcher {
public:
  event_stream(common::context& page, std::vector<call> calls)
      : watcher(dependencies_of(page).watchers), page_(page),
        place_(dependencies_of(page).streams), login_(page.request) {
    const auto chain = dependencies_of(page).to_apis->chain();
    if (auto found = chain.admit_caller(login_); !found.denied)
      access_.emplace(chain, login_, std::move(found.who), pause_min);
    for (auto& one : calls) {
      watched_.push_back({std::move(one)});
      watch_rows(watched_.size() - 1);
    }
  }

  bool has_place() const noexcept { return static_cast<bool>(place_); }
  awaitable<void> run(http::body_writer& to);

private:
  struct watched {
    call wanted;
    steady_time due = {};                 ///< never, while the call is running
    std::optional<std::size_t> told = {}; ///< hash of the last response
    steady_time earliest = {};            ///< replaces `due` once `has_changed`
    std::vector<table_id> tables = {};
    bool is_event_driven = false;
    bool has_changed = false;
  };

  void watch_rows(std::size_t index);
  void on_change(const frontend::row_change& change, std::size_t tag) override;
  /// `name` must be a string literal.
  void tell(std::string_view name, std::string data);
  awaitable<void> look_at(std::size_t index);
  /// Returns the time at which the next call is due.
  steady_time begin_due_calls();
  awaitable<frontend::next_call> step(frontend::stream_sink& to);

  common::context& page_;
  const common::held_permit place_;
  const login_view login_;
  /// Empty if the caller was not admitted. Each step checks it, instead of its
  /// timer, so that the page receives the ended session before the stream ends.
  std::optional<pipeline::access_monitor> access_;
  common::actor_bridge& bridge_ = common::actor_bridge::here();
  std::vector<watched> watched_;
  /// At most one response per call, because none starts while the client lags.
  std::vector<std::pair<std::string_view, std::string>> unsent_;
  std::string session_;
  api::account_snapshot_ptr accounts_;
  steady_time last_event_sent_{};
  std::size_t under_way_ = 0;
  boost::asio::steady_timer all_done_{
      bridge_.io(), boost::asio::steady_timer::time_point::max()};
  std::exception_ptr failure_;
};

void event_stream::watch_rows(std::size_t index) {
  auto& one = watched_[index];
  const std::string_view target = one.wanted.target;
  const auto path = target.substr(0, target.find('?'));
  for (const auto& source : row_sources)
    if (path.starts_with(source.path)) {
      watch(frontend::row_selector::whole_table(partition_id{0}, source.table));
      one.tables.push_back(source.table);
      one.is_event_driven = source.is_complete;
    }
  // Keys that are configs have no rows in the table of keys.
  if (const auto* consul = dependencies_of(page_).find_module("consul");
      consul != nullptr && !consul->config_prefix.empty()
      && path.starts_with("/v1/kv/"))
    one.is_event_driven = false;
}

void event_stream::on_change(const frontend::row_change& change,
                             std::size_t /*tag*/) {
  for (auto& one : watched_)
    if (std::ranges::find(one.tables, change.rows.table) != one.tables.end()
        && !std::exchange(one.has_changed, true))
      wake();
}

void event_stream::tell(std::string_view name, std::string data) {
  unsent_.emplace_back(name, std::move(data));
  last_event_sent_ = now();
}

awaitable<void> event_stream::look_at(std::size_t index) {
  auto& one = watched_[index];
  const auto began = now();
  const auto why = one.told ? relay::purpose::again : relay::purpose::first;
  const auto said =
      co_await dependencies_of(page_).to_apis->make(page_, one.wanted, why);
  const milliseconds pause = (now() - began) * pause_factor;
  std::string data;
  std::function<void()> encode = [&] {
    // Rejections contain a timestamp, which must not count as a change.
    const auto hash = said.status == 403
                          ? said.status
                          : std::hash<std::string>{}(said.body) + said.status;
    if (std::exchange(one.told, hash) == hash)
      return;
    common::json_out(data)
        .object()
        .member("call", index)
        .member("status", said.status)
        .member("body", said.body)
        .end();
  };
  const auto ran =
      co_await common::offload_if_large(said.body.size(), std::move(encode));
  const bool is_settled = ran && (said.status == 200 || said.status == 404);
  one.due = now()
            + (one.is_event_driven && is_settled
                   ? pause_max
                   : std::clamp(pause, pause_min, pause_max));
  one.earliest = now() + std::clamp(pause, event_pause_min, pause_max);
  if (ran && !data.empty())
    tell("answer", std::move(data));
}

steady_time event_stream::begin_due_calls() {
  const auto ended = [this](const std::exception_ptr& thrown) {
    if (thrown)
      failure_ = thrown;
    if (--under_way_ == 0)
      all_done_.cancel();
    wake();
  };
  auto next = now() + pause_min;
  for (std::size_t i = 0; i < watched_.size(); ++i) {
    auto& one = watched_[i];
    const auto due = one.has_changed ? one.earliest : one.due;
    if (due > now()) {
      next = std::min(next, due);
      continue;
    }
    one.due = one.earliest = steady_time::max();
    one.has_changed = false;
    ++under_way_;
    boost::asio::co_spawn(bridge_.io(), look_at(i), ended);
  }
  return next;
}

awaitable<frontend::next_call> event_stream::step(frontend::stream_sink& to) {
  if (page_.client_gone() || failure_)
    co_return std::nullopt;
  // Anonymous callers must not occupy the slots of logged-in users.
  const bool may_stay = access_ && !access_->check();
  if (auto json = session_json(page_); json != session_) {
    session_ = std::move(json);
    tell("session", session_);
  }
  // Any response may depend on the accounts, which lag behind their rows.
  if (auto latest = page_.node.account_snapshot(); latest != accounts_) {
    accounts_ = std::move(latest);
    for (auto& one : watched_)
      one.has_changed = true;
  }
  if (now() - last_event_sent_ >= beat_every)
    tell("beat", "null");
  for (auto& [name, data] : std::exchange(unsent_, {}))
    to.offer(std::move(data), name);
  if (!may_stay)
    co_return std::nullopt;
  co_return begin_due_calls();
}

awaitable<void> event_stream::run(http::body_writer& to) {
  try {
    frontend::stream_source source = [this](frontend::stream_sink& sink) {
      return step(sink);
    };
    co_await frontend::pump(*this, to, page_.client, std::move(source),
                            std::nullopt);
  } catch (...) {
    failure_ = std::current_exception();
  }
  // The calls use the request, which is destroyed when this returns.
  boost::system::error_code ignored;
  if (under_way_ != 0)
    co_await all_done_.async_wait(
        boost::asio::redirect_error(boost::asio::use_awaitable, ignored));
  if (failure_)
    std::rethrow_exception(failure_);
}

} // namespace

awaitable<http::response> watch(common::context& c,
                                const common::json_value& body) {
  auto calls = read_calls(body, calls_max);
  if (!calls)
    co_return refuse(400, calls.error().message);
  if (std::ranges::any_of(*calls, [](const call& one) {
        return one.verb != http::method::get;
      }))
    co_return refuse(400, "only GET requests can be watched");
  const auto events = std::make_shared<event_stream>(c, std::move(*calls));
  if (!events->has_place())
    co_return refuse(503, "too many console pages are open on this node; close "
                          "some or use another node");
  co_return frontend::sse_response(
      [events](http::body_writer& to) { return events->run(to); });
}

} // namespace muster::console
