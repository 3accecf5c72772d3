#include "protocols/frontend/auth/audit_record.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/audit/text.hpp"
#include "actors/support/trace/propagation.hpp"

namespace muster::common {

namespace {

using record = pb::AuditRecord;

bool is_change(const audited_request& what) {
  return what.needs.recorded == audited::change
         || (what.needs.recorded == audited::by_action
             && what.needs.what == action::write);
}

/// `scope::accounts` also guards backups, imports and integrations.
bool concerns_accounts(const permission& needs) {
  if (needs.recorded == audited::log_in || needs.recorded == audited::change)
    return true;
  const auto name = needs.fixed_name;
  return needs.where == scope::accounts
         && (needs.of != resource::fixed || name == "console/users"
             || name == "console/roles" || name == "console/permissions");
}

record::Subject subject_of(const audited_request& what) {
  if (what.subject)
    return *what.subject;
  switch (what.needs.subject) {
  case audit_subject::other:
    return record::OTHER;
  case audit_subject::config:
    return record::CONFIG;
  case audit_subject::naming:
    return record::NAMING;
  case audit_subject::accounts:
    return record::ACCOUNTS;
  case audit_subject::by_resource:
    break;
  }
  if (concerns_accounts(what.needs))
    return record::ACCOUNTS;
  switch (what.needs.of) {
  case resource::config:
  case resource::config_list:
  case resource::config_pattern:
    return record::CONFIG;
  case resource::naming:
  case resource::naming_group:
  case resource::naming_pattern:
    return record::NAMING;
  default:
    return record::OTHER;
  }
}

std::string joined_names(std::span<const std::string> names) {
  std::string out;
  for (const auto& one : names) {
    if (out.size() > audit::text_bytes_max)
      break;
    out.append(out.empty() ? "" : ", ").append(one);
  }
  return out;
}

/// A POST creates, unless its path ends with an action on something that
/// exists.
record::Operation operation_of_post(std::string_view last_segment) {
  constexpr std::string_view updates[] = {"abort",
                                          "apply",
                                          "approve",
                                          "cancel",
                                          "confirm",
                                          "cutover",
                                          "drain",
                                          "follow",
                                          "force-publish",
                                          "localCache",
                                          "lookup",
                                          "merge",
                                          "offline",
                                          "online",
                                          "pause",
                                          "promote",
                                          "publish",
                                          "raft",
                                          "reject",
                                          "reloadClient",
                                          "reloadCurrent",
                                          "resume",
                                          "revoke",
                                          "rewrap",
                                          "rollback",
                                          "rotate",
                                          "set",
                                          "shutdown",
                                          "smartReloadCluster",
                                          "submit",
                                          "suspend",
                                          "transfer",
                                          "transfer-leader",
                                          "transfer-leadership",
                                          "{action}"};
  constexpr std::string_view deletions[] = {"cleanup", "gc", "leave", "prune",
                                            "remove-node"};
  if (std::ranges::count(deletions, last_segment) > 0)
    return record::DELETE;
  return std::ranges::count(updates, last_segment) > 0 ? record::UPDATE
                                                       : record::CREATE;
}

} // namespace

bool is_audited(const audited_request& request) {
  return request.outcome == record::DENIED
         || request.needs.recorded == audited::log_in || is_change(request);
}

record audit_record(const audited_request& request,
                    std::span<const std::string> resources,
                    audited_exchange how) {
  record out;
  if (request.who.who && !request.who.who->name.empty())
    out.set_user(request.who.who->name);
  else if (request.outcome != record::DONE)
    out.set_user(audit::clip(request.claimed));
  out.set_outcome(request.outcome);
  out.set_subject(subject_of(request));
  if (request.needs.recorded == audited::log_in)
    out.set_operation(record::LOGIN);
  else if (is_change(request) || request.needs.what == action::write)
    out.set_operation(request.changes);
  out.set_resource(resources.empty() ? std::string(request.needs.fixed_name)
                                     : audit::clip(joined_names(resources)));
  out.set_door(std::string(how.transport));
  out.set_request(std::move(how.request));
  out.set_address(std::string(how.address));
  if (how.claimed_address != how.address)
    out.set_claimed_address(audit::clip(how.claimed_address));
  out.set_code(how.code);
  out.set_trace_id(trace::trace_id(how.trace));
  out.set_detail(audit::clip(how.detail));
  return out;
}

record::Operation audit_operation(http::method verb,
                                  std::string_view pattern) noexcept {
  switch (verb) {
  case http::method::post:
    return operation_of_post(pattern.substr(pattern.rfind('/') + 1));
  case http::method::del:
    return record::DELETE;
  default:
    return record::UPDATE;
  }
}

audited_exchange audit_exchange(const http::request& request,
                                std::string_view pattern, unsigned status) {
  return {.transport = "http",
          .request =
              std::string(to_string(request.verb)).append(" ").append(pattern),
          .address = request.peer_ip,
          .claimed_address = request.source_ip(),
          .code = status,
          .trace = request.meta.trace};
}

} // namespace muster::common
