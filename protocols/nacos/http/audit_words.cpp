#include <charconv>

#include "protocols/nacos/http/audit_words.hpp"

namespace muster::nacos {

namespace {

/// Of requests to accounts, namespaces, clients' streams and the log's level.
constexpr std::string_view audited_params[] = {
    "username",          "role",         "resource",        "action",
    "namespaceId",       "connectionId", "redirectAddress", "count",
    "customNamespaceId", "logName",      "logLevel"};

/// `false`, or a code that is that of no success.
bool says_not_done(std::string_view body) {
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
  return {.params = audited_params, .says_not_done = &says_not_done};
}

} // namespace muster::nacos
