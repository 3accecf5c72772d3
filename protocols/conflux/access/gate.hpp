#pragma once

#include <atomic>
#include <cstdint>
#include <string>
#include <string_view>

#include "protocols/common/limits/rate_limiter.hpp"
#include "protocols/conflux/door.hpp"

/// Who may do what in a tenant, and how often.
namespace muster::conflux {

enum class act : std::uint8_t { read, write, remove, list, publish, admin };

/// Empty parts at the end of `what` name all that is below: a tenant, an
/// application; no tenant: the whole door. Pure.
bool may(const access::caller& who, act wants, const pb::Name& what);

/// Once for a request. `permission_denied`: the caller may not, or the tenant
/// is suspended; `resource_exhausted` with `too_often` in front of its message:
/// its requests of this minute are used up. `tenant` is null if there is none.
/// A refusal is told to the audit log.
result<void> admit(const call& by, act wants, const pb::Name& what,
                   const pb::Tenant* tenant);
inline constexpr std::string_view too_often = "too many requests";

/// `change` for somebody who was admitted: the audit log is told what came of
/// it. For every change that a request asks for.
awaitable<result<pb::Changed>> change(const call& by, act does, pb::Name of,
                                      pb::Change what);

/// Tells the audit log of what is no such `change`. `failure` is null if it was
/// done; `detail` holds no content and no secret.
void tell_audit(const call& by, act does, const pb::Name& of,
                const error* failure, std::string_view detail = {});

/// Counts the requests that tenants send to this node. Any thread.
class rate_meter {
public:
  /// Counts one, unless that minute has had `most` already. 0: any number.
  bool take(std::string_view tenant, std::uint64_t minute, std::uint64_t most) {
    return by_tenant_.take_in_window(0, tenant, minute, most);
  }
  std::uint64_t taken(std::string_view tenant, std::uint64_t minute) const {
    return by_tenant_.taken_in_window(0, tenant, minute);
  }

  /// What `admit` has decided about rights.
  std::atomic<std::uint64_t> allowed{0};
  std::atomic<std::uint64_t> denied{0};

private:
  common::rate_limiter by_tenant_;
};

std::uint64_t minute_of(const api::node& node);
/// This node's part of a quota: the members that take clients divide it, and
/// each has at least one. 0 stays 0.
std::uint64_t share_of(std::uint64_t quota, const api::member_list& members);

} // namespace muster::conflux
