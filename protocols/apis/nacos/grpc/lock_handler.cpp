#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include "protocols/apis/nacos/codec/json_fields.hpp"
#include "protocols/apis/nacos/codec/lock_types.hpp"
#include "protocols/apis/nacos/grpc/handlers.hpp"
#include "protocols/apis/nacos/grpc/lock_session.hpp"
#include "protocols/apis/nacos/grpc/node_calls.hpp"
#include "protocols/base/async/delay.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/store/locks.hpp"

/// The SDKs' locks have no namespace. Any client can release a plain lock, but
/// only the owner can release one of the other types.
namespace muster::nacos::remote {

namespace {

/// The SDK waits 15 seconds for a response.
constexpr milliseconds lock_request_timeout{13'000};
constexpr milliseconds lock_retry_pause{100};
/// A thread that wants to wait longer joins the queue again.
constexpr milliseconds lock_wait_max = std::chrono::hours{24};

struct lock_operation {
  pb::LockChange change;
  milliseconds wait{};
};

std::optional<pb::LockChange::Kind> lock_kind_of(std::string_view operation) {
  for (const auto kind : {pb::LockChange::ACQUIRE, pb::LockChange::RELEASE,
                          pb::LockChange::RENEW, pb::LockChange::CANCEL_WAIT})
    if (operation == pb::LockChange::Kind_Name(kind))
      return kind;
  return std::nullopt;
}

std::expected<lock_operation, reply> read_lock_operation(const request& r) {
  const auto refuse = [&r](std::string_view why) {
    return std::unexpected(bad(r, code::invalid, why));
  };
  json_fields in(r.body);
  const auto kind = lock_kind_of(in.text_or("lockOperationEnum"));
  const auto* instance = in.object("lockInstance");
  if (!in.good())
    return std::unexpected(malformed());
  if (!kind)
    return refuse("There is no Handler of such operations!");
  if (instance == nullptr)
    return refuse("lockInstance is null.");
  json_fields lock(*instance);
  const auto key = lock.text("key");
  const auto type_name = lock.text("lockType");
  const auto owner = lock.text_or("owner");
  const bool has_time = lock.text("expiredTime").has_value();
  const auto ttl = lock.number("expiredTime", 0);
  const milliseconds wait{lock.number("waitTime", 0)};
  if (!lock.good())
    return std::unexpected(malformed());
  if (!key || !type_name)
    return refuse("lockType or lockKey is null.");
  const auto type = parse_lock_type(*type_name);
  if (!type)
    return refuse("lockType: " + std::string{*type_name} + " is not exist.");
  if (kind == pb::LockChange::ACQUIRE && !has_time)
    return refuse("expiredTime is null.");
  const bool is_plain = type == pb::LOCK_PLAIN;
  pb::LockChange change;
  change.set_kind(is_plain && kind == pb::LockChange::RELEASE
                      ? pb::LockChange::BREAK
                      : *kind);
  change.set_space(std::string{public_namespace});
  change.set_key(std::string{*key});
  change.set_type(*type);
  change.set_owner(owner.empty() ? r.from.info().connection_id
                                 : std::string{owner});
  change.set_ttl_ms(frontend::lock_ttl_ms(ttl));
  // `waiterRetry` is not needed, because the queue knows its owners.
  change.set_waits(!is_plain && wait.count() > 0);
  return lock_operation{std::move(change), std::min(wait, lock_wait_max)};
}

/// Whether a command that may have been applied can safely be applied again.
awaitable<bool> is_repeatable(request& r, const pb::LockChange& change) {
  if (change.kind() == pb::LockChange::RENEW
      || change.kind() == pb::LockChange::CANCEL_WAIT)
    co_return true;
  if (!change.has_client_holds())
    co_return false;
  const auto query = frontend::lock_query(change);
  const auto found = co_await frontend::read_locks(
      scope_of(r), query, frontend::consistency::linearizable);
  if (!found)
    co_return false;
  // `client_holds` does not apply to a grant from an earlier connection.
  co_return found->rows().empty() || found->rows(0).owner() != change.owner()
      || found->rows(0).first_connection() == change.connection();
}

/// The SDK's own retries have no pause, and it stops renewing a lock for good
/// when they fail.
frontend::store::async<frontend::lock_outcome>
change_through_election(request& r, const pb::LockChange& change) {
  const auto& time = r.node.time();
  const bool is_renewal = change.kind() == pb::LockChange::RENEW;
  const auto deadline = time.steady() + lock_request_timeout;
  const auto retry_until = is_renewal ? deadline : r.meta.deadline;
  r.meta.deadline = deadline;
  std::optional<error> unknown;
  for (;;) {
    auto done = co_await frontend::change_lock(scope_of(r), change);
    if (done) {
      // The earlier attempt has released the last hold.
      if (unknown && change.kind() == pb::LockChange::RELEASE
          && change.client_holds() == 1)
        done = frontend::lock_outcome{true, {}, {}};
      co_return done;
    }
    const auto& why = done.error();
    bool can_retry =
        why.code == errc::unavailable || (is_renewal && why.retriable());
    if (why.code == errc::unknown) {
      unknown = why;
      can_retry = co_await is_repeatable(r, change);
    }
    const auto next = time.steady() + lock_retry_pause;
    if (!can_retry || next >= (unknown ? deadline : retry_until)
        || r.from.ended())
      // After `unavailable`, the SDK would send the request again.
      co_return std::unexpected(is_renewal ? why : unknown.value_or(why));
    co_await common::delay_until(next);
  }
}

std::string lock_response(const pb::LockChange& change,
                          const frontend::lock_outcome& outcome) {
  const bool succeeded =
      outcome.is_done || change.kind() == pb::LockChange::CANCEL_WAIT;
  const bool holds = outcome.is_done && outcome.holder;
  std::string members;
  common::json_out json(members);
  json.member("result", succeeded);
  if (holds)
    json.member("fenceToken", outcome.holder->fence());
  if (change.type() == pb::LOCK_PLAIN)
    return members;
  json.key("lockResult").object().member("success", succeeded);
  json.member("reentrantCount", holds ? outcome.holder->holds() : 0U);
  json.member("waitPosition", outcome.waiter
                                  ? static_cast<int>(outcome.waiter->position())
                                  : -1);
  if (!succeeded)
    json.member("errorMessage",
                change.kind() == pb::LockChange::ACQUIRE
                    ? "the lock is held, or others are waiting for it"
                    : "the caller does not hold the lock; it may have expired");
  json.end();
  return members;
}

} // namespace

awaitable<reply> operate_lock(request& r) {
  auto operation = read_lock_operation(r);
  if (!operation)
    co_return std::move(operation.error());
  auto& change = operation->change;
  result<frontend::lock_outcome> done;
  if (change.type() != pb::LOCK_PLAIN) {
    auto& session = r.from.locks(r.node, r.lock_watches);
    session.prepare(change);
    done = co_await change_through_election(r, change);
    session.record(change, done, operation->wait);
  } else if (change.kind() != pb::LockChange::CANCEL_WAIT) {
    // The SDK polls a plain lock, so there is no wait to cancel.
    done = co_await frontend::change_lock(scope_of(r), change);
  }
  if (!done)
    co_return bad(r, done.error());
  co_return good(r, lock_response(change, *done));
}

} // namespace muster::nacos::remote
