#include "tools/musterctl/bridge/bridge_requests.hpp"

#include <chrono>
#include <cstdio>
#include <initializer_list>
#include <string_view>
#include <thread>
#include <tuple>
#include <utility>

#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include "actors/core/base/split.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/node/settings/secret_files.hpp"
#include "actors/node/settings/text_file.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/bridge/bridge_text.hpp"
#include "tools/musterctl/client/admin_api.hpp"
#include "tools/musterctl/conflux/documents.hpp"
#include "tools/musterctl/io/contents.hpp"
#include "tools/musterctl/io/diagnostics.hpp"
#include "tools/musterctl/io/password_input.hpp"

namespace muster::ctl::bridge_requests {

namespace {

using boost::json::value;

/// The path of `request` is relative to that of the bridges.
result<value> call_bridges(const node_client& node, node_request request) {
  // Most of the other requests read everything on both sides.
  if (request.path != "/status")
    request.at_most = std::chrono::minutes{5};
  request.path.insert(0, "/muster/v1/bridges");
  request.response_bytes_max = file_bytes_max;
  return call_admin_api(node, std::move(request),
                        "bridges are not enabled on " + node.name()
                            + "; start every node with --bridge.enabled=true");
}

output send_change(const node_client& node, node_request request) {
  const auto done = call_bridges(node, std::move(request));
  MUSTER_TRY(done);
  return printable(stringify(*done, "message")) + '\n';
}

/// Has the bridge's name, and the other parameters that are set.
parameters
bridge_query(const bridge_options& wanted,
             std::initializer_list<std::pair<const char*, bool>> flags = {}) {
  parameters out{{"name", wanted.name},
                 {"filter", wanted.filter},
                 {"id", wanted.conflict_id}};
  std::erase_if(out, [](const auto& one) { return one.second.empty(); });
  for (const auto& [flag, is_set] : flags)
    if (is_set)
      out.emplace_back(flag, "true");
  return out;
}

output remote_secret(const bridge_options& wanted) {
  if (wanted.secret_file == "-")
    return read_password("Password or token for the remote side");
  if (wanted.secret_file.empty())
    return wanted.user.empty() ? output()
                               : read_password("Password for " + wanted.user
                                               + " on the remote side");
  auto text = muster::source::read_secret(wanted.secret_file);
  if (!text)
    text.error().message.insert(0, "--from-secret-file: ");
  return text;
}

output read_pem_file(const std::string& path) {
  if (path.contains("-----BEGIN "))
    return fail(errc::invalid_argument,
                "give the path of the file, not its content");
  const auto text = muster::source::read_text(path);
  MUSTER_TRY(text);
  if (!text->contains("-----BEGIN "))
    return fail(errc::invalid_argument, path + ": is not a PEM file");
  // Comments between the blocks can have any encoding.
  return to_utf8(*text);
}

result<boost::json::object> remote_connection(const bridge_options& wanted) {
  boost::json::array urls;
  for (const auto url : split_trimmed(wanted.urls, ","))
    urls.emplace_back(url);
  boost::json::object out;
  out["urls"] = std::move(urls);
  out["user"] = wanted.user;
  for (const auto& [field, flag, path] :
       {std::tuple{"ca", "--from-ca: ", wanted.ca_file},
        std::tuple{"certificate", "--from-cert: ", wanted.certificate_file},
        std::tuple{"key", "--from-key: ", wanted.key_file}}) {
    if (path.empty())
      continue;
    const auto text = read_pem_file(path);
    if (!text)
      return fail(text.error().code, flag + text.error().message);
    out[field] = *text;
  }
  const auto credential = remote_secret(wanted);
  MUSTER_TRY(credential);
  if (!is_utf8(*credential))
    return fail(errc::invalid_argument, "the password or token is not UTF-8");
  out["secret"] = *credential;
  return out;
}

output new_bridge_body(const bridge_options& wanted) {
  auto connection = remote_connection(wanted);
  MUSTER_TRY(connection);
  boost::json::array scopes;
  for (const auto& name : wanted.scopes)
    scopes.emplace_back(boost::json::object{{"name", name}});
  boost::json::array groups;
  for (const auto& name : wanted.shared_groups)
    if (wanted.system == "NACOS" && !name.empty())
      groups.emplace_back(name);
  boost::json::object out;
  out["system"] = wanted.system;
  out["connection"] = std::move(*connection);
  out["scopes"] = std::move(scopes);
  out["skipsServices"] = wanted.skips_services;
  out["skipsConfigs"] = wanted.skips_configs;
  out["sharedGroups"] = std::move(groups);
  return boost::json::serialize(out);
}

std::string in_format(const bridge_options& wanted, const value& response,
                      const std::string& text) {
  return wanted.format == "table"
             ? text
             : conflux::shown_as(wanted.format, response, {});
}

struct removal_progress {
  bool is_done = false;
  std::string obstacle;
};

removal_progress check_removal(const node_client& node,
                               const std::string& name) {
  const auto now = call_bridges(node, {.path = "/status"});
  if (!now)
    return {false, "the removal cannot be checked: " + now.error().message};
  for (const auto& one : items_at(*now, "bridges"))
    if (text_at(one, "name") == name)
      return {false, stringify(one, "error")};
  return {true, ""};
}

} // namespace

output add(const node_client& node, const bridge_options& wanted) {
  const auto body = new_bridge_body(wanted);
  MUSTER_TRY(body);
  const auto report = call_bridges(
      node, {.method = "POST",
             .path = "",
             .bytes = *body,
             .query = bridge_query(wanted, {{"dryRun", wanted.is_dry_run}})});
  if (!report && wanted.is_dry_run)
    return std::unexpected(without_unknown_outcome(report.error()));
  MUSTER_TRY(report);
  return in_format(wanted, *report,
                   bridge_text::of_report(*report)
                       + (wanted.is_dry_run
                              ? "\nThis was a dry run; nothing was changed.\n"
                              : "\nThe bridge was added. `musterctl bridge "
                                "status` shows its progress.\n"));
}

output update(const node_client& node, const bridge_options& wanted) {
  const auto connection = remote_connection(wanted);
  MUSTER_TRY(connection);
  node_request request{
      .method = "PUT",
      .path = "",
      .bytes = boost::json::serialize(*connection),
      .query = bridge_query(wanted, {{"dryRun", wanted.is_dry_run},
                                     {"newSystem", wanted.is_new_system}})};
  if (!wanted.is_dry_run)
    return send_change(node, std::move(request));
  // An older node would ignore the flag, and change the connection.
  const auto known =
      call_bridges(node, {.path = "/status", .query = bridge_query(wanted)});
  MUSTER_TRY(known);
  for (const auto& bridge : items_at(*known, "bridges"))
    if (value_at(bridge, "differenceCount").is_null())
      return fail(errc::failed_precondition,
                  node.name() + " is too old for a dry run of this command");
  const auto report = call_bridges(node, std::move(request));
  if (!report)
    return std::unexpected(without_unknown_outcome(report.error()));
  return in_format(wanted, *report,
                   bridge_text::of_report(*report)
                       + "\nThis was a dry run; nothing was changed.\n");
}

output status(const node_client& node, const bridge_options& wanted) {
  const auto found =
      call_bridges(node, {.path = "/status", .query = bridge_query(wanted)});
  MUSTER_TRY(found);
  const bool lists_services = wanted.lists_services || !wanted.filter.empty();
  return in_format(wanted, *found,
                   bridge_text::of_status(*found, lists_services));
}

output verify(const node_client& node, const bridge_options& wanted) {
  const auto report =
      call_bridges(node, {.path = "/verify", .query = bridge_query(wanted)});
  MUSTER_TRY(report);
  const auto text = bridge_text::of_report(*report);
  const auto problems = number_at(*report, "problemCount");
  if (problems == 0)
    return in_format(wanted, *report, text + "\nNo differences found.\n");
  std::fputs(in_format(wanted, *report, text).c_str(), stdout);
  std::fflush(stdout);
  return fail(errc::failed_precondition,
              "the verification found " + std::to_string(problems)
                  + (problems == 1 ? " problem" : " problems"));
}

output cut_over(const node_client& node, const bridge_options& wanted) {
  auto query = bridge_query(
      wanted, {{"undo", wanted.undoes}, {"force", wanted.is_forced}});
  for (const auto& name : wanted.scopes)
    query.emplace_back("scope", name);
  return send_change(
      node, {.method = "POST", .path = "/cutover", .query = std::move(query)});
}

output confirm(const node_client& node, const bridge_options& wanted) {
  auto query = bridge_query(wanted);
  if (!wanted.subject.empty())
    query.emplace_back("subject", wanted.subject);
  return send_change(
      node, {.method = "POST", .path = "/confirm", .query = std::move(query)});
}

output conflicts(const node_client& node, const bridge_options& wanted) {
  const auto found =
      call_bridges(node, {.path = "/conflicts", .query = bridge_query(wanted)});
  MUSTER_TRY(found);
  if (wanted.format != "table" || wanted.conflict_id.empty())
    return in_format(wanted, *found, bridge_text::of_conflicts(*found));
  const auto content = bridge_text::content_of(*found);
  MUSTER_TRY(content);
  return for_output(*content);
}

output apply(const node_client& node, const bridge_options& wanted) {
  return send_change(
      node, {.method = "POST",
             .path = "/conflicts/apply",
             .query = bridge_query(wanted, {{"all", wanted.selects_all}})});
}

output discard(const node_client& node, const bridge_options& wanted) {
  return send_change(
      node, {.method = "DELETE",
             .path = "/conflicts",
             .query = bridge_query(wanted, {{"all", wanted.selects_all}})});
}

output remove(const node_client& node, const bridge_options& wanted) {
  const auto query =
      bridge_query(wanted, {{"force", wanted.is_forced},
                            {"consumersMoved", wanted.has_moved_consumers},
                            {"abandon", wanted.abandons}});
  const auto begun =
      call_bridges(node, {.method = "DELETE", .path = "", .query = query});
  MUSTER_TRY(begun);
  const auto deadline =
      system_clock().steady() + std::chrono::seconds(wanted.timeout_s);
  for (std::string reported;;) {
    const auto now = check_removal(node, wanted.name);
    if (now.is_done)
      return "The bridge was removed.\n";
    if (!now.obstacle.empty()
        && std::exchange(reported, now.obstacle) != now.obstacle)
      warn(now.obstacle);
    if (system_clock().steady() >= deadline)
      return fail(errc::deadline_exceeded,
                  "timed out after " + std::to_string(wanted.timeout_s)
                      + " s; the removal continues in the background"
                      + (wanted.abandons
                             ? ""
                             : ". If the remote side is gone, "
                               "repeat the command with --abandon"));
    std::this_thread::sleep_for(milliseconds{250});
  }
}

} // namespace muster::ctl::bridge_requests
