#include "protocols/apis/apollo/open_api/conditional.hpp"

#include <cstdint>
#include <tuple>
#include <utility>
#include <variant>

#include "actors/core/base/hash.hpp"
#include "protocols/apis/apollo/structure/query_helpers.hpp"
#include "protocols/base/http/request_id.hpp"
#include "protocols/frontend/store/locks.hpp"
#include "protocols/frontend/store/node_calls.hpp"

namespace muster::apollo {

namespace {
namespace conditional_write {

using conditions = std::vector<expected_revision>;

/// One lock covers all environments, because a synchronization writes to many.
pb::LockChange lock_for(const ap::Place& place) {
  // Others wait this long if the node fails during a write.
  constexpr std::int64_t ttl_ms = 15'000;
  pb::LockChange lock;
  lock.set_kind(pb::LockChange::ACQUIRE);
  // The Nacos lock API rejects a colon, so it cannot change these locks.
  lock.set_space("apollo:writes");
  lock.set_key(model::apollo::lower(place.app() + "/" + place.name()));
  lock.set_owner(common::generate_request_id());
  lock.set_ttl_ms(frontend::lock_ttl_ms(ttl_ms));
  return lock;
}

http::response conflict(const call& in, const ap::Place& place,
                        const char* cause) {
  return framework_error(409,
                         "namespace " + place.name() + " in " + place.env()
                             + "/" + place.cluster() + " " + cause
                             + "; review it and try again",
                         in.request);
}

awaitable<step> check_and_write(call& in, step write, conditions expected) {
  auto query = structure::question(in, ap::structure::Read::NAMESPACES);
  query.set_with_items(true);
  for (const auto& condition : expected) {
    *query.mutable_place() = condition.place;
    const auto found = co_await read<structure::domain>(
        in.node, in.request.meta, query, consistency::linearizable);
    MUSTER_CO_TRY(found);
    if (found->shown().empty()
        || revision_of(found->shown(0)) != condition.revision)
      co_return conflict(in, condition.place, "has changed since it was read");
  }
  while (!in.fault() && std::holds_alternative<step::later>(write.next)) {
    const auto next = std::get<step::later>(std::move(write.next));
    write = co_await next(in);
  }
  co_return write;
}

awaitable<step> write_under_lock(call& in, step write, conditions expected) {
  const common::call_scope caller{in.node, in.request.meta};
  auto lock = lock_for(in.place);
  const auto acquired = co_await frontend::change_lock(caller, lock);
  MUSTER_CO_TRY(acquired);
  if (!acquired->is_done)
    co_return conflict(in, in.place, "is being changed by someone else");
  auto response =
      co_await check_and_write(in, std::move(write), std::move(expected));
  lock.set_kind(pb::LockChange::RELEASE);
  // If this fails, the lock expires.
  std::ignore = co_await frontend::change_lock(caller, lock);
  co_return response;
}

} // namespace conditional_write
} // namespace

std::string revision_of(const ap::structure::Shown& shown) {
  auto digest = stable_hash(shown.row().SerializeAsString());
  for (const auto& entry : shown.lines())
    if (entry.state() != ap::structure::Shown::Line::DELETED)
      digest = stable_hash(entry.item().SerializeAsString(), digest);
  return std::to_string(digest);
}

step if_unchanged(const call& in, step write,
                  std::vector<expected_revision> expected) {
  expected.push_back({in.place, in.query("expectedRevision")});
  if (const auto branch = in.path("branchName"); !branch.empty()) {
    expected.push_back({in.place, in.query("expectedBranchRevision")});
    expected.back().place.set_cluster(branch);
  }
  std::erase_if(expected, [](const expected_revision& condition) {
    return condition.revision.empty();
  });
  if (expected.empty())
    return write;
  return step::later([pending = std::move(write),
                      all = std::move(expected)](call& same) mutable {
    return conditional_write::write_under_lock(same, std::move(pending),
                                               std::move(all));
  });
}

} // namespace muster::apollo
