#pragma once

#include <atomic>
#include <cstdint>
#include <string_view>
#include <utility>

#include "actors/core/permissions/conflux.hpp"
#include "protocols/apis/conflux/context.hpp"
#include "protocols/base/limits/rate_limiter.hpp"

/// Authorization and rate limiting for tenants of the Conflux config API.
namespace muster::conflux {

/// Call it once per request; `tenant` may be null. Fails with
/// `permission_denied` for a missing permission or a suspended tenant, and with
/// `resource_exhausted` (reason `tenant_rate_limit`) if this minute's
/// quota is used up. Rejections are recorded in the audit log.
result<void> admit(const call& by, act wants, const pb::Name& name,
                   const pb::Tenant* tenant);
/// The same for the fetch or watch of an application.
result<void> admit_delivery(const call& by, const pb::Name& name,
                            const pb::Tenant* tenant);

/// Runs `change` for an admitted caller and records the outcome in the audit
/// log. Use it for every change that a request makes. It changes nothing unless
/// the caller was admitted.
awaitable<result<pb::Changed>> change(const call& by, act does, pb::Name of,
                                      pb::Change update);

/// Audits an action that does not go through `change`. `failure` is null on
/// success. `detail` must not contain content or secrets.
void record_in_audit_log(const call& by, act does, const pb::Name& of,
                         const error* failure, std::string_view detail = {});

/// Each kind has the whole quota, so that applications cannot use up the
/// requests that an operator needs to find and undo a bad release.
enum class request_kind : std::uint8_t { delivery, read, change };

/// Counts the requests that tenants send to this node. It is thread-safe.
class rate_meter {
public:
  /// Counts a request unless the minute already has `most`; 0 means no limit.
  bool take(request_kind kind, std::string_view tenant, std::uint64_t minute,
            std::uint64_t most) {
    return by_tenant_.take_in_window(std::to_underlying(kind), tenant, minute,
                                     most);
  }
  /// Of all kinds.
  std::uint64_t taken(std::string_view tenant, std::uint64_t minute) const {
    using enum request_kind;
    std::uint64_t count = 0;
    for (const auto kind : {delivery, read, change})
      count +=
          by_tenant_.taken_in_window(std::to_underlying(kind), tenant, minute);
    return count;
  }

  /// The numbers of permission decisions that `admit` has made.
  std::atomic<std::uint64_t> allowed{0};
  std::atomic<std::uint64_t> denied{0};

private:
  common::rate_limiter by_tenant_;
};

std::uint64_t minute_of(const api::node& node);
/// Returns this node's share of a quota, which is divided among the members
/// that serve clients. The share is at least 1, unless the quota is 0.
std::uint64_t share_of(std::uint64_t quota, const api::member_list& members);

} // namespace muster::conflux
