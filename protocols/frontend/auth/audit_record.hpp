#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "actors/core/access/caller.hpp"
#include "actors/core/base/trace_context.hpp"
#include "muster/audit.pb.h"
#include "protocols/frontend/routing/route.hpp"

/// Builds audit records in the same way for all APIs.
namespace muster::common {

/// A completed request.
struct audited_request {
  const permission& needs;
  pb::AuditRecord::Outcome outcome = pb::AuditRecord::DONE;
  const access::caller& who;
  /// The user that the request claims to be. It is used only if nobody was
  /// authenticated, and never for a request that succeeded.
  std::string_view claimed = {};
  /// The operation, if the request is a change.
  pb::AuditRecord::Operation changes = pb::AuditRecord::UPDATE;
  /// For a product that classifies the request itself.
  std::optional<pb::AuditRecord::Subject> subject = {};
};

/// Whether the audit log records the request. It records changes, login
/// attempts and all rejected requests.
bool is_audited(const audited_request& request);

/// How a request arrived and what its response was.
struct audited_exchange {
  std::string_view transport; ///< http, grpc, console or federation
  std::string request;        ///< the route, method or message type
  std::string_view address;   ///< of the connection's peer
  /// The client address that the request states; may be empty.
  std::string_view claimed_address = {};
  std::uint32_t code = 0;
  trace_context trace = {};
  std::string_view detail = {}; ///< never a content or a secret
};

/// Builds every audit record of every API. `resources` are named as in
/// permissions; if there are none, the permission's own name is used.
pb::AuditRecord audit_record(const audited_request& request,
                             std::span<const std::string> resources,
                             audited_exchange how);

/// The operation of an HTTP request that is a change.
pb::AuditRecord::Operation audit_operation(http::method verb,
                                           std::string_view pattern) noexcept;
/// Describes an HTTP request to `pattern`. The result refers to `request`.
audited_exchange audit_exchange(const http::request& request,
                                std::string_view pattern, unsigned status);

} // namespace muster::common
