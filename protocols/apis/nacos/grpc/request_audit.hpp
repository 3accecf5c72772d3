#pragma once

#include <optional>
#include <string_view>

#include "actors/core/access/caller.hpp"
#include "muster/audit.pb.h"
#include "protocols/apis/nacos/grpc/message_table.hpp"

namespace muster::nacos::remote {

/// Returns the audit record of a handled message, if it needs one. `body` must
/// be an object. `claimed` is the user named in the message's headers.
std::optional<pb::AuditRecord>
audit_record_of(const message_type& type, const common::json_value& body,
                const access::caller& caller, std::string_view claimed,
                const reply& response, const api::client_info& from,
                const trace_context& trace);

} // namespace muster::nacos::remote
