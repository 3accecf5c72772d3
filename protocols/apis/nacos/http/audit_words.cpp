#include <charconv>

#include "protocols/apis/nacos/http/audit_words.hpp"

namespace muster::nacos {

namespace {

/// Parameters of requests for accounts, namespaces, streams and log levels.
constexpr std::string_view audited_params[] = {"username",
                                               "role",
                                               "resource",
                                               "action",
                                               "namespaceId",
                                               "connectionId",
                                               "redirectAddress",
                                               "count",
                                               "customNamespaceId",
                                               "logName",
                                               "logLevel",
                                               "namespace",
                                               "type"};

/// Parameters that select an instance, a gray release or a version.
constexpr std::string_view part_params[] = {
    "ip",      "port", "clusterName", "beta",    "tag",  "grayName",
    "datumId", "nid",  "mcpId",       "version", "label"};

/// Whether the body is `false` or has an error code.
bool body_reports_failure(std::string_view body) {
  if (body == "false")
    return true;
  constexpr std::string_view before = R"({"code":)";
  if (!body.starts_with(before))
    return false;
  int code = 0;
  std::from_chars(body.data() + before.size(), body.data() + body.size(), code);
  return code != 0 && code != 200;
}

} // namespace

common::audit_words audit_words() noexcept {
  return {.params = audited_params,
          .body_reports_failure = &body_reports_failure,
          .part_params = part_params};
}

} // namespace muster::nacos
