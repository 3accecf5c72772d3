#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/apis/conflux/access/authorization.hpp"
#include "protocols/apis/conflux/operations/operations.hpp"
#include "protocols/apis/conflux/operations/request_fields.hpp"

/// The building blocks of the Conflux config release API's operations.
/// Referenced arguments must live until the coroutine ends.
namespace muster::conflux::steps {

/// Returns null if the result has no tenant.
const pb::Tenant* tenant_in(const pb::Found& found);

/// Runs `query` on the named config, seeing all acknowledged writes, and
/// authorizes the caller. The result contains that config.
awaitable<result<pb::Found>> locate(const call& by, const json::object& request,
                                    act wants, pb::Read query = {});

/// Returns the first page, starting at `query.from`, that is not empty after
/// `filter_page`, which must remove what the caller cannot list. It returns
/// whether it kept anything.
awaitable<result<pb::Found>>
filtered_page(const call& by, pb::Read query,
              std::function<bool(pb::Found&)> filter_page);
/// Returns the suspended tenants among those of a list's entries. Listing one
/// tenant counts as a request of that tenant, and is rejected like its others.
awaitable<result<std::set<std::string>>>
suspended_tenants(const call& by, const pb::Found& page,
                  std::vector<const pb::Name*> shown);
api_response page_of(std::string_view name, json::array items,
                     std::string_view next);

/// Starts a change with this caller and its idempotency key. `kind`
/// distinguishes requests that have the same fields.
pb::Change change_by(const call& by, std::string_view kind,
                     const json::object& request);

/// Prepares a version for storage: validates it against `config`, hashes it and
/// encrypts it if required.
awaitable<result<pb::Version>> prepare(const call& by, const pb::Config& config,
                                       const pb::Tenant* tenant,
                                       extract::content content);
/// Whether the default release already equals `wanted`.
awaitable<result<bool>> is_released(const call& by, const pb::Config& config,
                                    const extract::content& wanted);
/// Fails for an invalid schema. An empty one is valid.
awaitable<result<bool>> examine_schema(const std::string& schema);
/// The format of a new config that names none.
std::string format_by_ending(std::string_view name);
/// The response to `validate_only`.
api_response valid();

/// The response to a rule change, which may have become a proposal.
api_response released(const pb::Changed& done);

} // namespace muster::conflux::steps
