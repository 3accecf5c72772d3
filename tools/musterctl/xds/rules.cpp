#include "tools/musterctl/xds/rules.hpp"

#include <cstdio>
#include <utility>

#include "actors/core/base/join.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/client/nacos_api.hpp"
#include "tools/musterctl/io/diagnostics.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl {

namespace {
namespace xds_rules {

/// The node refuses a rule by its size, without needing the rest of it.
constexpr std::size_t checked_bytes_max = (std::size_t{256} << 10U) + 1;

std::vector<std::string> texts_at(const boost::json::value& in,
                                  const char* name) {
  std::vector<std::string> out;
  for (const auto& one : items_at(in, name))
    out.push_back(stringify(one));
  return out;
}

} // namespace xds_rules
} // namespace

result<boost::json::value> call_xds(const node_client& node,
                                    const node_request& request) {
  const auto response = node.send(request);
  MUSTER_TRY(response);
  if (response->status == 404)
    return fail(errc::failed_precondition,
                "xDS is not enabled on " + node.name()
                    + ", or its version is too old; start the node with "
                      "--xds.enabled=true");
  if (response->status != 200)
    return std::unexpected(node.failure(*response));
  return object_in(response->body);
}

result<rule_findings> check_rule(const node_client& node,
                                 const std::string& space,
                                 const std::string& data_id,
                                 const std::string& content) {
  using namespace xds_rules;
  // The node would take a form in another encoding, which a config cannot have.
  if (!is_utf8(content))
    return fail(errc::invalid_argument,
                "the rule is not UTF-8; save it in that encoding");
  const auto found = call_xds(
      node, {.method = "POST",
             .path = "/muster/v1/xds/check",
             .form = {{"namespaceId", space},
                      {"dataId", data_id},
                      {"content", content.substr(0, checked_bytes_max)}}});
  MUSTER_TRY(found);
  return rule_findings{printable(join(texts_at(*found, "errors"), ". ")),
                       texts_at(*found, "warnings"), texts_at(*found, "notes"),
                       join(texts_at(*found, "services"), ", ")};
}

rule_findings check_if_rule(const node_client& node, const std::string& space,
                            const std::string& group,
                            const std::string& data_id,
                            const std::string& content) {
  if (group != "ISTIO" && content.contains("networking.istio.io/"))
    return {{}, {}, {"only configs of the group ISTIO are routing rules"}, {}};
  if (group != "ISTIO")
    return {};
  auto found = check_rule(node, space, data_id, content);
  if (!found && found.error().code != errc::failed_precondition)
    return {{}, {"cannot check the rule: " + found.error().message}, {}, {}};
  return std::move(found).value_or(rule_findings{});
}

void show_remarks(const rule_findings& found) {
  for (const auto& one : found.warnings)
    warn(one);
  for (const auto& one : found.notes)
    std::fputs(("note: " + printable(one) + "\n").c_str(), stderr);
}

result<boost::json::value> explain(const node_client& node,
                                   const explained_request& request,
                                   const std::string& space,
                                   const std::vector<std::string>& labels) {
  node_request sent{.method = "POST",
                    .path = "/muster/v1/xds/explain",
                    .form = {{"url", request.url},
                             {"method", request.method},
                             {"namespaceId", space}}};
  for (const auto& one : request.headers)
    sent.form.emplace_back("header", one);
  for (const auto& one : labels)
    sent.form.emplace_back("label", one);
  return call_xds(node, sent);
}

std::string explanation_as_text(const boost::json::value& explanation) {
  std::string out;
  for (const auto& one : xds_rules::texts_at(explanation, "steps"))
    out += printable(one) + "\n";
  text_table table{{"cluster", "share", "instances", "healthy"}, {}};
  for (const auto& one : items_at(explanation, "destinations"))
    table.rows.push_back({stringify(one, "cluster"), stringify(one, "share"),
                          stringify(one, "instances"),
                          stringify(one, "healthy")});
  return out + (table.rows.empty() ? "" : "\n" + as_table(table));
}

} // namespace muster::ctl
