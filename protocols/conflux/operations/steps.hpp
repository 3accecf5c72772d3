#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/conflux/access/gate.hpp"
#include "protocols/conflux/operations/given.hpp"
#include "protocols/conflux/operations/operations.hpp"

/// What operations are made of. References live until the coroutine has ended.
namespace muster::conflux::steps {

template <class T>
std::unexpected<error> why(const result<T>& failed) {
  return std::unexpected(failed.error());
}

/// Null if the answer has none.
const pb::Tenant* tenant_in(const pb::Found& found);

/// Asks `what` of the config that is named, as of all that was acknowledged,
/// and admits the caller. The answer has that config.
awaitable<result<pb::Found>> locate(const call& by, const json::object& asked,
                                    act wants, pb::Read what = {});

/// The first page from `what.from` on of which `sift` leaves something. It
/// says whether it did.
awaitable<result<pb::Found>> sifted_page(const call& by, pb::Read what,
                                         std::function<bool(pb::Found&)> sift);
/// Of the tenants of what a list would show, those that are suspended. The list
/// of one tenant counts as its request, and is refused as others are.
awaitable<result<std::set<std::string>>>
closed_tenants(const call& by, const pb::Found& page,
               std::vector<const pb::Name*> shown);
answer page_of(std::string_view name, json::array items, std::string_view next);

/// A change without a body, by this caller and under its idempotency key.
/// `kind` tells requests with equal members apart.
pb::Change change_by(const call& by, std::string_view kind,
                     const json::object& asked);

/// The version as it is stored: checked against `config`, hashed, sealed.
awaitable<result<pb::Version>> prepare(const call& by, const pb::Config& config,
                                       const pb::Tenant* tenant,
                                       given::content what);
/// To `validate_only`.
answer valid();

/// To a change of rules, which may have become a proposal.
answer released(const pb::Changed& done);

} // namespace muster::conflux::steps
