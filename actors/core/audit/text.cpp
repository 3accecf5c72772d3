#include "actors/core/audit/text.hpp"

#include "actors/core/base/json_text.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/core/base/utf8.hpp"

namespace muster::audit {

namespace {

void add(std::string& out, std::string_view name, std::string_view value) {
  if (value.empty())
    return;
  out.append(",\"").append(name).append("\":");
  append_json_string(out, value);
}

} // namespace

std::string clip(std::string_view text) {
  if (text.size() <= text_bytes_max)
    return is_utf8(text) ? std::string(text) : to_utf8(text);
  text = text.substr(0, text_bytes_max);
  // Drop a character that was cut in half, instead of replacing it.
  const auto whole = utf8_prefix(text);
  constexpr std::size_t character_bytes_max = 4;
  return text.size() - whole < character_bytes_max
             ? std::string(text.substr(0, whole))
             : to_utf8(text);
}

std::string_view name_of(pb::AuditRecord::Operation operation) noexcept {
  switch (operation) {
  case pb::AuditRecord::CREATE:
    return "create";
  case pb::AuditRecord::UPDATE:
    return "update";
  case pb::AuditRecord::DELETE:
    return "delete";
  case pb::AuditRecord::LOGIN:
    return "login";
  default:
    return "read";
  }
}

std::string_view name_of(pb::AuditRecord::Outcome outcome) noexcept {
  switch (outcome) {
  case pb::AuditRecord::DONE:
    return "ok";
  case pb::AuditRecord::DENIED:
    return "denied";
  default:
    return "failed";
  }
}

void append_line(std::string& out, const pb::AuditRecord& record) {
  out.append(R"({"time":")").append(utc_text(record.time_ms())).append("Z\"");
  add(out, "user", record.user());
  add(out, "address", record.address());
  add(out, "claimedAddress", record.claimed_address());
  add(out, "door", record.door());
  add(out, "request", record.request());
  add(out, "operation", name_of(record.operation()));
  add(out, "resource", record.resource());
  add(out, "detail", record.detail());
  add(out, "outcome", name_of(record.outcome()));
  out.append(",\"code\":").append(std::to_string(record.code()));
  add(out, "requestId", record.request_id());
  add(out, "traceId", record.trace_id());
  if (record.count() > 1)
    out.append(",\"count\":").append(std::to_string(record.count()));
  out.append("}\n");
}

} // namespace muster::audit
