#include "protocols/frontend/http/request_audit.hpp"

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "actors/core/audit/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/base/http/response_writer.hpp"
#include "protocols/frontend/auth/audit_record.hpp"
#include "protocols/frontend/http/request_dispatcher.hpp"
#include "protocols/frontend/routing/audit_overwrite.hpp"

namespace muster::http {

namespace {

using common::audit_words;
using record = pb::AuditRecord;

record::Outcome outcome_of(unsigned status, const response& answer,
                           const audit_words& words) {
  constexpr unsigned first_error = 400;
  if (status == 401 || status == 403)
    return record::DENIED;
  const bool is_done =
      status < first_error
      && (words.body_reports_failure == nullptr || answer.rendered
          || !words.body_reports_failure(answer.body_view()));
  return is_done ? record::DONE : record::FAILED;
}

/// Formats the audited parameters as `role=dev username=ann`.
std::string detail_of(std::span<const std::string_view> names,
                      const request& asked) {
  std::string out;
  for (const auto name : names)
    if (const auto value = asked.params().find(name)) {
      out.append(out.empty() ? "" : " ").append(name).append("=");
      out.append(value->substr(0, audit::text_bytes_max));
    }
  return out;
}

} // namespace

std::optional<record> audit_record_of(const common::bound_route& to,
                                      const request& request,
                                      const response& response) {
  const auto& words = to.owner->audit;
  const auto status = status_of(response);
  common::audited_request what{.needs = to.row->needs,
                               .outcome = outcome_of(status, response, words),
                               .who = request.caller};
  const auto is_mark = [](const auto& header) {
    return header.first == audited_header;
  };
  const bool is_heartbeat =
      what.outcome != record::DENIED
      && request.change_details.text() == common::heartbeat_detail;
  if (!common::is_audited(what) || is_heartbeat
      || std::ranges::any_of(response.headers, is_mark))
    return std::nullopt;
  what.changes =
      request.change_details.text().starts_with(common::overwrite_detail)
          ? record::UPDATE
          : common::audit_operation(request.verb, to.row->pattern);
  if (words.is_deletion != nullptr && words.is_deletion(to.row->pattern))
    what.changes = record::DELETE;
  if (what.outcome != record::DONE)
    what.claimed = to.owner->read_credentials(request).user;
  const auto resources = request_dispatcher::name_resources(to, request);
  const auto detail =
      detail_of(resources.empty() ? words.params : words.part_params, request);
  auto how = common::audit_exchange(
      request, to.owner->context_path + std::string(to.row->pattern), status);
  how.detail = detail;
  auto out = common::audit_record(what, resources, std::move(how));
  if (!request.changed_resources.empty())
    out.set_resource(to_utf8(request.changed_resources.text()));
  const auto add_detail = [&out](const std::string& text) {
    out.set_detail(out.detail() + (out.detail().empty() ? "" : " ") + text);
  };
  if (!request.change_details.empty())
    add_detail(to_utf8(request.change_details.text()));
  if (!request.forwarded_by.empty()) {
    out.set_door("federation");
    add_detail("datacenter=" + std::string(request.forwarded_by));
  }
  return out;
}

} // namespace muster::http
