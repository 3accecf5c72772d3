#pragma once

#include <optional>
#include <string_view>

#include "muster/audit.pb.h"
#include "protocols/base/http/http_types.hpp"
#include "protocols/frontend/routing/router.hpp"

namespace muster::http {

/// Marks the response of a handler that has relayed the request and recorded it
/// with its real user and resource, so that it is not recorded twice.
inline constexpr std::string_view audited_header = "X-Muster-Audited";

/// Returns the audit record for a completed request, if it needs one. The
/// request must be well-formed and still valid.
std::optional<pb::AuditRecord> audit_record_of(const common::bound_route& to,
                                               const request& request,
                                               const response& response);

} // namespace muster::http
