#include "protocols/apis/apollo/items/locks.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "actors/core/model/lock/domain.hpp"
#include "protocols/apis/apollo/items/steps.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/frontend/store/locks.hpp"
#include "protocols/frontend/store/node_calls.hpp"

namespace muster::apollo::namespace_locks {

namespace {

using itemwork::Found;
using model::lock_domain;

/// The Nacos lock API rejects a colon, so it cannot change these locks.
constexpr const char* lock_space = "apollo:namespaces";
constexpr std::int64_t default_ttl_ms = 300'000;

std::string lock_key(const ap::Place& place) {
  return model::apollo::lower(place.env() + "/" + place.app() + "/"
                              + place.cluster() + "/" + place.name());
}

itemwork::Read lock_query(const call& in) {
  auto what = itemwork::read_of(in);
  what.mutable_lock();
  return what;
}

/// Consumers and administrators act for others; users act for themselves.
std::string holder_name(call& in, std::string_view written) {
  const auto name = std::string(common::trim(written));
  if (name.empty())
    return in.author().user();
  in.require(in.is_by_consumer() || name == in.who.name
                 || in.who.may(right::super_admin, in.place),
             "cannot use the lock as '" + name + "'; use your own name, '"
                 + in.who.name + "'");
  return name;
}

pb::LockChange lock_change(call& in, pb::LockChange::Kind kind,
                           std::string_view holder) {
  pb::LockChange out;
  out.set_kind(kind);
  out.set_space(lock_space);
  out.set_key(lock_key(in.place));
  out.set_owner(holder_name(in, holder));
  return out;
}

json::object lock_view(const Found& found, const pb::LockRecord* held) {
  json::object out{{"namespaceName", found.place().name()},
                   {"isLocked", held != nullptr || !found.locked_by().empty()}};
  if (held != nullptr) {
    out["lockedBy"] = held->owner();
    out["lockTime"] = held->renewed_ms();
    out["expireTime"] = held->renewed_ms() + held->ttl_ms();
  } else if (!found.locked_by().empty()) {
    out["lockedBy"] = found.locked_by();
  }
  if (found.allows_emergency())
    out["isEmergencyPublishAllowed"] = true;
  return out;
}

http::response held_by(const call& in, unsigned status,
                       const std::string& holder) {
  return framework_error(
      status, "namespace " + in.place.name() + " is locked by " + holder,
      in.request);
}

awaitable<step> read_advisory(call& in, Found found) {
  pb::LocksRead what;
  what.set_space(lock_space);
  what.set_key(lock_key(in.place));
  const common::call_scope by{in.node, in.request.meta};
  const auto locks =
      co_await frontend::read_locks(by, what, frontend::consistency::local);
  MUSTER_CO_TRY(locks);
  const bool is_held = !locks->rows().empty() && !locks->rows(0).is_expired();
  co_return ok(lock_view(found, is_held ? &locks->rows(0) : nullptr));
}

awaitable<step> acquire_advisory(call& in, Found found, pb::LockChange what) {
  const common::call_scope by{in.node, in.request.meta};
  auto done = co_await frontend::change_lock(by, what);
  if (done && !done->is_done && done->holder
      && done->holder->owner() == what.owner()) {
    what.set_kind(pb::LockChange::RENEW);
    done = co_await frontend::change_lock(by, what);
  }
  MUSTER_CO_TRY(done);
  if (!done->holder)
    co_return fail(errc::unavailable,
                   "the lock expired while it was being renewed; retry");
  if (!done->is_done)
    co_return held_by(in, 409, done->holder->owner());
  co_return ok(lock_view(found, &*done->holder));
}

awaitable<step> release_advisory(call& in, pb::LockChange what) {
  const common::call_scope by{in.node, in.request.meta};
  const auto done = co_await frontend::change_lock(by, std::move(what));
  MUSTER_CO_TRY(done);
  if (!done->is_done && done->holder)
    co_return held_by(in, 403, done->holder->owner());
  const json::object success{{"success", true}};
  co_return ok(success);
}

} // namespace

step show(call& in) {
  return lookup<itemwork::domain>(lock_query(in),
                                  [](call&, const Found& found) -> step {
                                    if (!found.locked_by().empty())
                                      return ok(lock_view(found, nullptr));
                                    return step::later([found](call& same) {
                                      return read_advisory(same, found);
                                    });
                                  });
}

step acquire(call& in) {
  auto what =
      lock_change(in, pb::LockChange::ACQUIRE, in.text(in.body(), "lockedBy"));
  const auto ttl = in.number(in.body(), "ttlMs");
  in.require(std::cmp_less_equal(ttl, lock_domain::ttl_ms_max),
             "ttlMs is " + std::to_string(ttl) + "; the maximum is "
                 + std::to_string(lock_domain::ttl_ms_max));
  what.set_ttl_ms(frontend::lock_ttl_ms(ttl > 0 ? ttl : default_ttl_ms));
  return lookup<itemwork::domain>(
      lock_query(in), [what](call& now, const Found& found) -> step {
        if (!found.locked_by().empty() && found.locked_by() != what.owner())
          return held_by(now, 409, found.locked_by());
        return step::later([found, what](call& same) {
          return acquire_advisory(same, found, what);
        });
      });
}

step release(call& in) {
  const auto what = lock_change(in, pb::LockChange::RELEASE, in.query("user"));
  return lookup<itemwork::domain>(lock_query(in),
                                  [what](call&, const Found&) -> step {
                                    return step::later([what](call& same) {
                                      return release_advisory(same, what);
                                    });
                                  });
}

} // namespace muster::apollo::namespace_locks
