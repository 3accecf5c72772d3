#include "protocols/frontend/http/request_call.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "actors/core/base/utf8.hpp"
#include "actors/support/trace/propagation.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/async/worker_loop.hpp"
#include "protocols/base/http/params.hpp"
#include "protocols/base/http/request_id.hpp"
#include "protocols/base/http/response_writer.hpp"
#include "protocols/frontend/http/access_log.hpp"
#include "protocols/frontend/http/params_check.hpp"
#include "protocols/frontend/http/request_audit.hpp"
#include "protocols/frontend/http/request_log.hpp"
#include "protocols/frontend/http/request_trace.hpp"
#include "protocols/frontend/http/worker_call.hpp"
#include "protocols/frontend/pipeline/request_access.hpp"

namespace muster::http {

using common::refusal;
using common::refusal_kind;
using std::chrono::steady_clock;

namespace {

/// This thread's permit for one request, released however the request ends.
class permit {
public:
  permit(worker& home, bool held) : home_(home), held_(held) {}
  permit(const permit&) = delete;
  ~permit() {
    if (taken_)
      home_.leave_request(held_);
  }
  bool take() { return taken_ = home_.enter_request(held_); }

private:
  worker& home_;
  const bool held_;
  bool taken_ = false;
};

/// Counts a request with a permit as queued, however its wait ends.
class queue_place {
public:
  explicit queue_place(worker& home) : home_(home) { home_.enter_queue(); }
  queue_place(const queue_place&) = delete;
  ~queue_place() { home_.leave_queue(); }

private:
  worker& home_;
};

/// A full queue still takes this many requests of each group of addresses, so
/// that the client that has filled it does not lock out the others.
constexpr std::size_t assured_queue_places = 64;

/// Whether decoding changes the meaning of a path.
bool hides_slashes(std::string_view raw, std::string_view decoded) {
  return decoded.find('\\') != decoded.npos
         || std::ranges::count(raw, '/') != std::ranges::count(decoded, '/');
}

} // namespace

bool set_path(request& request, std::string_view target, std::string& decoded) {
  if (!target.starts_with('/') && target != "*") {
    // This is the absolute-form (RFC 9112, 3.2.2). Its authority is ignored.
    const auto scheme = target.find("://");
    if (scheme == target.npos || target.find_first_of("/?") < scheme)
      return false;
    const auto slash = target.find('/', scheme + 3);
    target =
        slash == target.npos ? std::string_view{"/"} : target.substr(slash);
  }
  const auto mark = target.find('?');
  request.query =
      mark == target.npos ? std::string_view{} : target.substr(mark + 1);
  request.path = request.raw_path = target.substr(0, mark);
  request.has_encoded_slash = false;
  if (request.path.find('%') == request.path.npos && is_utf8(request.path))
    return true;
  auto path = common::path_decode(request.path);
  if (path.find('\0') != path.npos)
    return false;
  request.has_encoded_slash = hides_slashes(request.path, path);
  decoded = std::move(path);
  request.path = decoded;
  return true;
}

void repair_headers(request& request, std::list<std::string>& repaired) {
  repaired.clear();
  for (auto& [name, value] : request.headers)
    if (!is_utf8(value))
      value = repaired.emplace_back(to_utf8(value));
}

bool request_call::find(request& request) {
  peer_ip_ = request.peer_ip;
  auto found = home_.core().dispatcher.find(request);
  if (request.has_encoded_slash && !found.owner->paths.slashes_in_values)
    return refuse(refusal_kind::malformed, "request target is malformed");
  route_ = found.route;
  owner_ = found.owner;
  reads_forms_ = home_.core().settings.reads_forms && !found.is_mounted;
  if (route_ != nullptr)
    return true;
  if (found.allow.empty())
    refuse(refusal_kind::not_found, "no such path");
  else
    refusal_ =
        refusal{refusal_kind::wrong_method, "method is not supported here",
                nullptr, std::move(found.allow)};
  return true;
}

std::size_t request_call::body_bytes_max() const {
  const auto& limits = home_.core().settings.limits;
  const auto own = route_ != nullptr ? route_->row->body_bytes_max : 0;
  return std::min(own != 0 ? own : limits.body_bytes_default,
                  limits.body_bytes_max);
}

bool request_call::expect_body(std::size_t bytes) {
  const auto& budget = home_.core().body_bytes;
  return bytes == 0 || bytes <= budget.max() - budget.in_use()
         || refuse(refusal_kind::busy, "too many request bodies at once");
}

bool request_call::hold_body(std::size_t bytes,
                             const std::function<const request&()>& head) {
  if (bytes <= body_permits_)
    return true;
  auto& core = home_.core();
  const auto added = bytes - body_permits_;
  if (!is_authenticated_ && !body_share_.grow(peer_ip_, added, bytes)) {
    is_authenticated_ =
        route_ != nullptr && core.dispatcher.has_valid_token(*route_, head());
    if (!is_authenticated_)
      return refuse(refusal_kind::busy,
                    "too many unauthenticated request bodies at once; retry "
                    "later, or send the token in a header");
    body_share_.release();
  }
  if (!core.body_bytes.take(added))
    return refuse(refusal_kind::busy, "too many request bodies at once");
  body_permits_ = bytes;
  return true;
}

bool request_call::refuse(refusal_kind why, std::string detail) {
  refusal_ = refusal{
      why, std::move(detail), route_ != nullptr ? route_->row : nullptr, {}};
  return false;
}

void request_call::check(request& request) {
  started_ = steady_clock::now();
  has_large_body_ = !refusal_ && has_large_body(request);
  is_checked_ = !refusal_ && !has_large_body_;
  if (is_checked_)
    take(home_.core().dispatcher.check(*route_, request));
}

/// Admission may have to parse the body: it can hold the credentials and the
/// name of the resource.
asio::awaitable<void> request_call::check_in_worker(request& request) {
  const auto& core = home_.core();
  result<void> fine;
  admission found;
  std::function<void()> job = [&] {
    fine = check_all_params(request, reads_forms_);
    if (!fine)
      return;
    if (reads_forms_)
      request.params(); // cached for the handler
    found = core.dispatcher.check(*route_, request);
  };
  auto ran = co_await common::offload(std::move(job));
  is_checked_ = ran && fine;
  if (!ran)
    refuse(refusal_kind::busy, std::move(ran.error().message));
  else if (!fine)
    refuse(refusal_kind::malformed, std::move(fine.error().message));
  else
    take(std::move(found));
}

/// Naming the resource may parse the body again.
asio::awaitable<void> request_call::audit_in_worker(const request& request,
                                                    const response& r) {
  std::function<void()> job = [&] { audit(request, r); };
  const auto ran = co_await common::offload(std::move(job));
  if (!ran && ran.error().code == errc::resource_exhausted)
    audit(request, r);
}

void request_call::take(admission found) {
  refusal_ = std::move(found.refused);
  needs_log_in_ = found.needs_log_in;
  who_ = std::move(found.who);
  // In these scopes the caller is not known yet.
  const common::scope where = route_->row->needs.where;
  if (!refusal_ && !needs_log_in_ && where != common::scope::always
      && where != common::scope::anonymous && where != common::scope::product)
    body_share_.release();
}

asio::awaitable<response> request_call::answer(request& request,
                                               requester& by) {
  auto traced = trace::span::enter(request.meta.trace);
  is_traced_ = static_cast<bool>(traced);
  take_id(request);
  response r;
  if (has_large_body_)
    co_await check_in_worker(request);
  was_held_ = false;
  if (refusal_ && can_hold(request))
    co_await hold(request, by);
  if (!refusal_)
    r = co_await call(request, by);
  if (refusal_)
    r = render_refusal(request);
  // Consul's API would say 500, which the metrics show as an unknown outcome.
  if (std::exchange(was_given_up_, false))
    r.status = common::status_of(refusal_kind::busy);
  if (has_large_body_ && home_.core().settings.audit)
    co_await audit_in_worker(request, r);
  else
    audit(request, r);
  if (!r.live)
    add_ids(request, r);
  record(request, r, steady_clock::now() - started_);
  if (traced)
    describe_span(traced, route_, request, status_of(r),
                  home_.core().settings.port);
  co_return r;
}

/// Whether the client would take the rejection for an empty result, and its
/// cause can end soon enough to wait for that.
bool request_call::can_hold(const request& request) const {
  const auto& core = home_.core();
  if (!refusal_ || !is_checked_ || has_large_body_ || !core.settings.traffic
      || route_->owner->hides_errors == nullptr)
    return false;
  const auto& limits = core.settings.traffic->limits();
  // The clients of a cluster are better served by trying the next member.
  const bool ends_soon =
      refusal_->is_closed
          ? core.node.facts().standalone
          : refusal_->kind == refusal_kind::over_limit
                && refusal_->retry_after
                       <= std::chrono::ceil<std::chrono::seconds>(
                           limits.read_hold);
  return ends_soon
         && steady_clock::now() - started_ + limits.hold_interval
                <= limits.read_hold
         && route_->owner->hides_errors(*route_->row, request);
}

/// Repeats the admission until it succeeds or the time is over.
asio::awaitable<void> request_call::hold(request& request, requester& by) {
  auto& traffic = *home_.core().settings.traffic;
  const common::traffic_control::delay_slot slot(traffic, request.peer_ip);
  net::timer timer(home_.io().get_executor());
  while (slot && can_hold(request) && !by.gone() && !home_.draining()) {
    was_held_ = true;
    timer.expires_after(traffic.limits().hold_interval);
    boost::system::error_code ignored;
    co_await timer.async_wait(
        asio::redirect_error(asio::use_awaitable, ignored));
    take(home_.core().dispatcher.check(*route_, request));
  }
}

bool request_call::needs_turn() {
  const auto& row = *route_->row;
  return home_.turns().note_arrival() && row.needs.is_rate_limited()
         && row.needs.served != common::availability::always
         && !row.has(common::route_trait::urgent);
}

/// An HTTP client closes its connection or stream when it gives up, so only
/// such requests need to be dropped.
asio::awaitable<void> request_call::wait_for_turn(requester& by) {
  const auto owner = common::turn_owner_of(peer_ip_, this);
  // Long polls have a limit of their own.
  std::optional<queue_place> place;
  if (!route_->row->long_poll) {
    if (home_.is_queue_full()
        && home_.turns().backlog_of(owner) >= assured_queue_places) {
      refuse_for_overload();
      co_return;
    }
    place.emplace(home_);
  }
  const auto delay = co_await home_.turns().wait(owner, turn_exit_);
  const auto& settings = home_.core().settings;
  if (!settings.overload.is_excess(delay))
    co_return;
  was_given_up_ = by.has_closed();
  if (was_given_up_)
    refuse_for_overload();
  else if (settings.traffic)
    settings.traffic->count_late(peer_ip_);
}

void request_call::drop_if_given_up(requester& by,
                                    steady_clock::time_point now) {
  const common::turn_delay delay{now - started_, now - started_};
  if (turn_exit_.is_waiting() && home_.core().settings.overload.is_excess(delay)
      && by.has_closed())
    turn_exit_.leave(home_.io(), delay);
}

void request_call::refuse_for_overload() {
  if (const auto& traffic = home_.core().settings.traffic)
    traffic->count_overload(route_->row->point, peer_ip_);
  refuse(refusal_kind::busy, common::overload_text);
}

/// Sets `refusal_` if there is no response.
asio::awaitable<response> request_call::call(request& request, requester& by) {
  const auto& row = *route_->row;
  auto& core = home_.core();
  const auto& limits = core.settings.limits;
  permit one(home_, row.long_poll);
  if (!one.take()) {
    refuse(refusal_kind::busy, "too many requests at once");
    co_return response{};
  }
  if (needs_turn())
    co_await wait_for_turn(by);
  if (needs_log_in_ && !refusal_) {
    auto found = co_await core.dispatcher.log_in(*route_, request);
    take(std::move(found));
  }
  if (refusal_)
    co_return response{};
  request.meta.deadline =
      core.node.time().steady()
      + (row.long_poll ? limits.long_poll_deadline : limits.request_deadline);
  try {
    auto made = co_await handle(request, by);
    co_return made;
  } catch (...) {
    refuse(refusal_kind::failed, "the request failed");
  }
  co_return response{};
}

/// A waiting request counts as a long-lived client. False means too many.
bool request_call::acquire_client_slot() {
  const auto& traffic = home_.core().settings.traffic;
  if (!traffic)
    return true;
  auto place = traffic->hold();
  if (!place)
    return refuse(refusal_kind::over_limit, std::move(place.error().message));
  place_.emplace(std::move(*place));
  return true;
}

asio::awaitable<response> request_call::handle(request& request,
                                               requester& by) {
  const auto& row = *route_->row;
  auto& core = home_.core();
  if (row.long_poll && !acquire_client_slot())
    co_return response{};
  pipeline::request_access admitted(core.dispatcher.chain(), row,
                                    *route_->owner, request, who_, by,
                                    core.settings.limits.rights_every);
  common::context context{core.node,
                          request,
                          admitted.client(),
                          core.registry.get(),
                          route_->owner->parts.get(),
                          &row,
                          &admitted};
  std::optional<worker_call> in_worker;
  response made;
  if (runs_on_io_thread(row, request)) {
    // If the handler throws, the window forgets the call in time.
    std::optional<common::call_window::ticket> ticket;
    if (!row.long_poll)
      ticket = home_.turns().begin_call(
          core.settings.overload, common::call_window::call_kind::ordinary);
    made = co_await admitted.call(context);
    if (ticket)
      home_.turns().end_call(*ticket);
  } else if (const auto most = core.settings.limits.requests_max;
             core.in_work() > most - most / 4) {
    // The last quarter is kept for heartbeats and health checks.
    refuse(refusal_kind::busy, common::workers_overloaded().message);
  } else {
    auto done = co_await in_worker.emplace(context).run();
    if (done)
      made = std::move(*done);
    else
      refuse(refusal_kind::busy, std::move(done.error().message));
  }
  if (!refusal_)
    refusal_ = admitted.refusal(context, made);
  if (made.live && !refusal_) {
    add_ids(request, made);
    co_await by.send_live(made);
    refusal_ = admitted.refusal(context, made); // for the logs and metrics
  }
  co_return made;
}

/// Blocks no thread. Beyond a limit, requests get their response without delay.
asio::awaitable<void> request_call::delay(requester& by) {
  auto& traffic = *home_.core().settings.traffic;
  if (body_permits_ > traffic.limits().delayed_bytes_max || by.gone())
    co_return;
  const common::traffic_control::delay_slot one(traffic, peer_ip_);
  if (!one)
    co_return;
  net::timer until(home_.io().get_executor(), traffic.limits().refusal_delay);
  by.on_gone([&until] { until.cancel(); });
  boost::system::error_code ignored;
  co_await until.async_wait(asio::redirect_error(asio::use_awaitable, ignored));
  by.on_gone({});
}

response request_call::reject(const request& request) {
  auto r = render_refusal(request);
  take_id(request);
  add_ids(request, r);
  record(request, r, std::chrono::nanoseconds{0});
  return r;
}

response request_call::render_refusal(const request& request) {
  const auto why = *std::exchange(refusal_, std::nullopt);
  // No route has the method OPTIONS, so every preflight arrives here.
  if (why.kind == refusal_kind::wrong_method
      || why.kind == refusal_kind::not_found)
    if (auto allowed = home_.core().settings.cors.preflight(request))
      return std::move(*allowed);
  is_delayed_ = why.kind == refusal_kind::over_limit && !was_held_;
  home_.core().count_refusal(why.kind);
  return home_.core().dispatcher.refuse(why, owner_, request);
}

void request_call::record(const request& request, const response& r,
                          std::chrono::nanoseconds took) {
  auto& core = home_.core();
  core.metrics->record(
      home_.index(), route_ != nullptr ? route_->index : core.dispatcher.rows(),
      status_of(r), took);
  log_request(request, r, status_of(r));
  if (auto* to = access_log::current())
    to->add({request, r, id_,
             core.node.time().wall() - std::chrono::floor<milliseconds>(took),
             took, core.settings.port});
}

void request_call::audit(const request& request, const response& r) {
  const auto& to = home_.core().settings.audit;
  if (!to || !is_checked_)
    return;
  auto told = audit_record_of(*route_, request, r);
  if (!told)
    return;
  if (id_.empty())
    id_ = common::generate_request_id();
  told->set_request_id(id_);
  to->add(std::move(*told));
}

void request_call::take_id(const request& request) {
  const auto given = request.header(common::request_id_header);
  if (common::is_request_id(given))
    id_ = given;
  else if (access_log::current() != nullptr)
    id_ = common::generate_request_id();
}

/// Adds the IDs with which the client can find its request in logs and traces.
void request_call::add_ids(const request& request, response& to) const {
  home_.core().settings.cors.add_headers(request, to);
  if (!id_.empty())
    to.headers.emplace_back(common::request_id_header, id_);
  if (is_traced_)
    to.headers.emplace_back("traceparent",
                            trace::format_traceparent(request.meta.trace));
}

void request_call::next() noexcept {
  if (body_permits_ != 0)
    home_.core().body_bytes.give(std::exchange(body_permits_, 0));
  body_share_.release();
  is_authenticated_ = false;
  has_large_body_ = false;
  route_ = nullptr;
  owner_ = nullptr;
  refusal_.reset();
  is_checked_ = false;
  needs_log_in_ = false;
  is_delayed_ = false;
  is_traced_ = false;
  id_.clear();
  place_.reset();
  who_ = {};
}

} // namespace muster::http
