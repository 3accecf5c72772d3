#pragma once

#include <string>
#include <string_view>

#include "muster/audit.pb.h"

/// Formats audit log records as text. Pure, any thread.
namespace muster::audit {

/// The limit for any text that a client has sent.
inline constexpr std::size_t text_bytes_max = 512;

/// Converts a client's text to valid UTF-8 and truncates it at that limit.
std::string clip(std::string_view text);

/// "create" …
std::string_view name_of(pb::AuditRecord::Operation operation) noexcept;
/// "ok", "denied", "failed"
std::string_view name_of(pb::AuditRecord::Outcome outcome) noexcept;

/// Appends the record as a JSON object on its own line, without empty fields.
void append_line(std::string& out, const pb::AuditRecord& record);

} // namespace muster::audit
