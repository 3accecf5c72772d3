#include <algorithm>
#include <limits>

#include "actors/core/model/lock/domain.hpp"
#include "protocols/apis/nacos/codec/lock_types.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/core/handlers.hpp"
#include "protocols/apis/nacos/http/read.hpp"
#include "protocols/base/async/delay.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/store/locks.hpp"
#include "protocols/frontend/store/node_calls.hpp"

/// Locks over HTTP.
namespace muster::nacos {

namespace {

using common::json_out;
using pb::LockChange;

constexpr std::int64_t wait_ms_max = 60'000;
constexpr std::int64_t unbounded = std::numeric_limits<std::int64_t>::max();
constexpr milliseconds expiry_interval{100};
constexpr milliseconds lock_step_timeout{10'000};

/// A lock request, read from a JSON body or from parameters.
struct lock_request {
  LockChange change;
  milliseconds wait{};
};

/// Returns 0 if the text is empty.
or_error<std::int64_t> read_within(std::string_view name, std::string_view text,
                                   std::int64_t low, std::int64_t high) {
  if (text.empty())
    return 0;
  const auto value = parse_number<std::int64_t>(text);
  if (value && *value >= low && *value <= high)
    return *value;
  return refuse(invalid(
      std::string{name} + " must be a whole number from " + std::to_string(low)
      + (high == unbounded ? " on" : " to " + std::to_string(high))));
}

or_error<lock_request> read_request(const http::request& request) {
  const auto sent =
      read_operands(request, {"namespaceId", "key", "owner", "ttlMs", "waitMs",
                              "fenceToken", "sdkLockType"});
  MUSTER_TRY(sent);
  lock_request out;
  out.change.set_space(std::string{space_or_public(sent->at(0))});
  out.change.set_key(sent->at(1));
  out.change.set_owner(sent->at(2));
  const auto ttl = read_within("ttlMs", sent->at(3), 1, unbounded);
  const auto wait = read_within("waitMs", sent->at(4), 0, wait_ms_max);
  const auto fence = read_within("fenceToken", sent->at(5), 1, unbounded);
  for (const auto* each : {&ttl, &wait, &fence})
    MUSTER_TRY(*each);
  if (blank(out.change.key()))
    return refuse(missing_form("key"));
  // Check regardless of the settings: a colon would name another resource.
  checked_names names;
  names.space = out.change.space();
  if (auto fault = check_names(names, request_rules{}))
    return refuse(invalid(std::move(*fault)));
  out.change.set_ttl_ms(frontend::lock_ttl_ms(*ttl));
  out.change.set_fence(static_cast<std::uint64_t>(*fence));
  if (const auto& name = sent->at(6); !name.empty()) {
    const auto type = parse_lock_type(name);
    if (!type)
      return refuse(invalid("sdkLockType must be REENTRANT or NON_REENTRANT"));
    out.change.set_type(*type);
  }
  out.wait = milliseconds{*wait};
  return out;
}

/// The other types belong to an SDK's connection.
or_error<void> require_plain(const LockChange& change) {
  if (change.type() != pb::LOCK_PLAIN)
    return refuse(invalid("a lock with an sdkLockType can only be read or "
                          "released over HTTP"));
  return {};
}

void write(json_out& out, const pb::LockRecord& row) {
  out.object()
      .member("namespace", row.space())
      .member("key", row.key())
      .member("state", row.is_expired() ? "expired" : "locked")
      .member("owner", row.owner())
      .member("fenceToken", row.fence())
      .member("version", row.version())
      .member("ttlMs", row.ttl_ms())
      .member("acquiredAt", row.acquired_ms())
      .member("lastRenewedAt", row.renewed_ms())
      .member("expiresAt", row.renewed_ms() + row.ttl_ms())
      .member("renewalCount", row.renewals());
  if (row.type() != pb::LOCK_PLAIN)
    out.member("sdkLockType", lock_type_name(row.type()))
        .member("reentrantCount", row.holds());
  out.end();
}

or_error<std::string> outcome_json(const result<frontend::lock_outcome>& done) {
  MUSTER_TRY(done);
  const auto& holder = done->holder;
  if (!done->is_done)
    return refuse({409, wire_code::resource_conflict,
                   holder ? "the lock is held by '" + holder->owner() + "'"
                          : "the lock is not held"});
  if (!holder)
    return "true";
  std::string body;
  json_out out(body);
  write(out, *holder);
  return body;
}

/// Returns whether the lock became free in time. Polling writes no log entries.
awaitable<bool> wait_until_free(context& c, const LockChange& wanted,
                                steady_time until) {
  const auto& time = c.node.time();
  while (time.steady() < until) {
    const auto next = std::min(until, time.steady() + expiry_interval);
    co_await common::delay_until(next, &c.client);
    c.request.meta.deadline = time.steady() + lock_step_timeout;
    const auto found =
        co_await frontend::read_locks(scope_of(c), frontend::lock_query(wanted),
                                      frontend::consistency::local);
    if (c.client_gone() || c.node.state() != api::node_state::serving)
      break;
    if (found && (found->rows().empty() || found->rows(0).is_expired()))
      co_return true;
  }
  co_return false;
}

handled_json change_held(context& c, LockChange::Kind kind) {
  auto asked = read_request(c.request);
  MUSTER_CO_TRY(asked);
  if (kind == LockChange::RENEW)
    MUSTER_CO_TRY(require_plain(asked->change));
  asked->change.set_kind(kind);
  const auto done = co_await frontend::change_lock(scope_of(c), asked->change);
  co_return outcome_json(done);
}

} // namespace

std::vector<std::string> lock_resource(const common::route& /*row*/,
                                       const http::request& request) {
  const auto sent = read_operands(request, {"namespaceId", "key"})
                        .value_or(std::vector<std::string>(2));
  return {resource_name("lock", {sent.at(0), default_group, sent.at(1)})};
}

handled_json lock_acquire(context& c) {
  auto asked = read_request(c.request);
  MUSTER_CO_TRY(asked);
  auto& change = asked->change;
  MUSTER_CO_TRY(require_plain(change));
  if (change.ttl_ms() == 0)
    change.set_ttl_ms(model::lock_domain::ttl_ms_default);
  const auto until = c.node.time().steady() + asked->wait;
  for (;;) {
    c.request.meta.deadline = c.node.time().steady() + lock_step_timeout;
    const auto done = co_await frontend::change_lock(scope_of(c), change);
    if (!done || done->is_done)
      co_return outcome_json(done);
    const bool is_free = co_await wait_until_free(c, change, until);
    if (!is_free)
      co_return outcome_json(done);
  }
}

handled_json lock_renew(context& c) {
  return change_held(c, LockChange::RENEW);
}

handled_json lock_release(context& c) {
  return change_held(c, LockChange::RELEASE);
}

handled_json lock_get(context& c) {
  const auto asked = read_request(c.request);
  MUSTER_CO_TRY(asked);
  const auto found = co_await frontend::read_locks(
      scope_of(c), frontend::lock_query(asked->change),
      frontend::consistency::linearizable);
  MUSTER_CO_TRY(found);
  std::string body;
  json_out out(body);
  if (found->rows().empty())
    out.object()
        .member("namespace", asked->change.space())
        .member("key", asked->change.key())
        .member("state", "free")
        .end();
  else
    write(out, found->rows(0));
  co_return body;
}

handled_json lock_list(context& c) {
  const auto& params = c.request.params();
  pb::LocksRead what;
  what.set_space(std::string{space_or_public(params.get("namespaceId"))});
  const auto after = params.find("after");
  what.set_from_key(after ? std::string{*after} + '\0' : "");
  what.set_limit(model::lock_domain::rows_max);
  const auto found = co_await frontend::read_locks(
      scope_of(c), what, frontend::consistency::linearizable);
  MUSTER_CO_TRY(found);
  std::string body;
  json_out out(body);
  out.array();
  for (const auto& row : found->rows())
    write(out, row);
  out.end();
  co_return body;
}

} // namespace muster::nacos
