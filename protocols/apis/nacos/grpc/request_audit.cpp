#include "protocols/apis/nacos/grpc/request_audit.hpp"

#include <charconv>
#include <string>

#include "actors/core/audit/text.hpp"
#include "protocols/apis/nacos/codec/json_fields.hpp"
#include "protocols/apis/nacos/grpc/resources.hpp"
#include "protocols/frontend/auth/audit_record.hpp"

namespace muster::nacos::remote {

namespace {

using record = pb::AuditRecord;

constexpr std::uint32_t good_code = 200;

/// Reads the error code, which `failure` writes before any text from a client.
std::uint32_t code_of(const reply& answer) {
  if (!answer.failed)
    return good_code;
  constexpr std::string_view name = R"("errorCode":)";
  std::uint32_t out = 0;
  const std::string_view body = answer.body;
  if (const auto at = body.find(name); at != body.npos)
    std::from_chars(body.data() + at + name.size(), body.data() + body.size(),
                    out);
  return out;
}

record::Outcome outcome_of(const reply& answer, std::uint32_t sent) {
  if (!answer.failed)
    return record::DONE;
  return sent == static_cast<std::uint32_t>(code::forbidden) ? record::DENIED
                                                             : record::FAILED;
}

record::Operation operation_of(const message_type& type, json_fields& in,
                               const reply& answer) {
  if (answer.is_update)
    return record::UPDATE;
  return type.name.contains("Remove")
                 || in.text_or("type").starts_with("deregister")
                 || in.text_or("lockOperationEnum") == "RELEASE"
             ? record::DELETE
             : record::CREATE;
}

/// Names the instances of a registration, as the HTTP API's records do.
std::string instances_of(json_fields& in) {
  std::string out;
  const auto add = [&out](const common::json_value& one) {
    if (!one.is(common::json_kind::object)
        || out.size() > audit::text_bytes_max)
      return;
    out.append(out.empty() ? "ip=" : ", ip=");
    out.append(one["ip"].text().substr(0, audit::text_bytes_max));
    out.append(" port=").append(
        one["port"].text().substr(0, audit::text_bytes_max));
  };
  if (const auto* one = in.object("instance"))
    add(*one);
  if (const auto* all = in.array("instances"))
    for (const auto& one : all->items())
      add(one);
  return out;
}

} // namespace

std::optional<record>
audit_record_of(const message_type& type, const common::json_value& body,
                const access::caller& caller, std::string_view claimed,
                const reply& response, const api::client_info& from,
                const trace_context& trace) {
  json_fields in(body);
  const auto sent = code_of(response);
  const common::audited_request what{.needs = type.needs,
                                     .outcome = outcome_of(response, sent),
                                     .who = caller,
                                     .claimed = claimed,
                                     .changes =
                                         operation_of(type, in, response)};
  if (!common::is_audited(what))
    return std::nullopt;
  const auto detail = instances_of(in);
  auto out = common::audit_record(what, resources_of(type, body),
                                  {.transport = "grpc",
                                   .request = std::string(type.name),
                                   .address = from.remote_address,
                                   .claimed_address = from.client_ip,
                                   .code = sent,
                                   .trace = trace,
                                   .detail = detail});
  out.set_request_id(audit::clip(in.text_or("requestId")));
  return out;
}

} // namespace muster::nacos::remote
