#include "tools/musterctl/policy/change_requests.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <set>
#include <thread>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/join.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/config/type_of_name.hpp"
#include "actors/core/model/changes/targets.hpp"
#include "actors/node/settings/text_file.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "protocols/base/formats/syntax.hpp"
#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/client/admin_api.hpp"
#include "tools/musterctl/conflux/documents.hpp"
#include "tools/musterctl/io/contents.hpp"
#include "tools/musterctl/io/diagnostics.hpp"
#include "tools/musterctl/io/text_diff.hpp"
#include "tools/musterctl/nacos/namespace_check.hpp"

namespace muster::ctl::change_requests {

namespace {

using boost::json::value;

constexpr milliseconds poll_interval{500};
/// `wait` outlasts an election or the restart of its node.
constexpr std::chrono::seconds outage_tolerated{60};

/// The path of `request` is relative to that of the changes.
result<value> call_changes(const node_client& node, node_request request) {
  request.path.insert(0, "/muster/v1/changes");
  request.response_bytes_max = file_bytes_max;
  const bool only_reads = request.method == "GET";
  auto done = call_admin_api(
      node, std::move(request),
      node.name() + " has no change requests; is this the main port?");
  if (!done && only_reads)
    return std::unexpected(without_unknown_outcome(done.error()));
  return done;
}

result<std::string> path_of(const std::string& id) {
  const auto parsed = model::changes::id_named(ascii::trim(id, " \t\r\n"));
  MUSTER_TRY(parsed);
  return '/' + model::changes::id_text(*parsed);
}

bool is_open(const value& change) {
  const auto state = text_at(change, "state");
  return state == "PENDING" || state == "APPROVED" || state == "RUNNING"
         || state == "PAUSED";
}

std::string approvals_of(const value& change) {
  if (flag_at(change, "isEmergency"))
    return "emergency";
  return stringify(change, "approvals") + '/'
         + stringify(change, "approvalsNeeded");
}

text_table table_of(const boost::json::array& changes) {
  text_table out{{"id", "state", "api", "scope", "config", "author",
                  "approvals", "created", "note"},
                 {}};
  for (const auto& change : changes) {
    auto& row = out.rows.emplace_back();
    for (const auto& name : out.names)
      row.push_back(name == "approvals" ? approvals_of(change)
                                        : stringify(change, name));
  }
  return out;
}

/// `approvals` was released as text in the list and as a number elsewhere, so
/// all commands repeat the number as `approvalCount`.
text_table typed_table_of(const boost::json::array& changes) {
  auto out = table_of(changes);
  for (const auto& [column, field] : {std::pair{"approvalCount", "approvals"},
                                      {"approvalsNeeded", "approvalsNeeded"}}) {
    out.names.emplace_back(column);
    out.json_names.insert(column);
    for (std::size_t row = 0; row < changes.size(); ++row)
      out.rows[row].push_back(std::to_string(number_at(changes[row], field)));
  }
  return out;
}

std::string document_of(value change, const std::string& format) {
  const auto count = number_at(change, "approvals");
  change.as_object()["approvalCount"] = count;
  return conflux::shown_as(format, change, {});
}

/// A reviewer must see every character, also in a pager or a pipeline's log.
std::string diff_of(const value& change) {
  std::string out;
  for (const auto& part : items_at(change, "diff")) {
    const auto side = [&part](const char* name, const char* if_absent) {
      return named_text{
          string_at(part, "name") + " ("
              + (value_at(part, name).is_null() ? if_absent : name) + ')',
          string_at(part, name)};
    };
    const auto before = side("before", "new");
    const auto after = side("after", "removed");
    const auto diff = unified_diff(before, after);
    out += diff.empty() ? "--- " + before.name + "\n+++ " + after.name + '\n'
                        : diff;
    if (diff.empty() && flag_at(change, "isMasked"))
      out += "Only hidden text differs.\n";
  }
  std::string shown;
  for (std::string_view rest = out; !rest.empty();) {
    auto line = take_until(rest, '\n');
    while (line.contains('\t'))
      shown += printable(take_until(line, '\t')) + '\t';
    shown += printable(line) + '\n';
  }
  return shown;
}

void explain(const value& change) {
  if (text_at(change, "state") == "RUNNING"
      && value_at(change, "rollout").is_null())
    warn("clients get this change in stages; `musterctl change wait "
         + string_at(change, "id") + "` follows it");
  if (text_at(change, "state") == "PAUSED"
      && !items_at(change, {"rollout", "evidence", "departedClients"}).empty())
    warn("clients have left with this change; read their logs before you "
         "resume it, or undo it with `musterctl change abort "
         + string_at(change, "id") + '`');
  if (text_at(change, "state") != "PENDING")
    return;
  const auto missing =
      number_at(change, "approvalsNeeded") - number_at(change, "approvals");
  const auto role = string_at(change, "approverRole");
  warn("clients do not get this change yet; it needs " + std::to_string(missing)
       + (missing == 1 ? " more approval" : " more approvals")
       + (role.empty() ? "" : " from the role " + role));
}

/// Tells a pipeline's log of each step of a rollout once.
void report_steps(const value& change, std::set<std::string>& reported) {
  for (const auto& step : items_at(change, "history"))
    if (const auto event = string_at(step, "event");
        (event == "stage_started" || event == "paused" || event == "resumed"
         || event == "promoted")
        && reported.insert(boost::json::serialize(step)).second) {
      const auto note = string_at(step, "note");
      std::fputs((string_at(step, "time") + ' ' + event
                  + (note.empty() ? "" : ": ") + printable(note) + '\n')
                     .c_str(),
                 stderr);
    }
}

result<value> wait_for_end(const node_client& node, const std::string& id,
                           unsigned timeout_s) {
  const auto path = path_of(id);
  MUSTER_TRY(path);
  const auto began = std::chrono::steady_clock::now();
  std::set<std::string> reported;
  for (auto answered = began;; std::this_thread::sleep_for(poll_interval)) {
    auto change =
        call_changes(node, {.path = *path, .query = {{"diff", "false"}}});
    const auto now = std::chrono::steady_clock::now();
    if (change)
      report_steps(*change, reported);
    if (change && !is_open(*change))
      return change;
    if (change)
      answered = now;
    else if (const auto code = change.error().code;
             code == errc::not_found || code == errc::unauthenticated
             || code == errc::permission_denied
             || code == errc::failed_precondition
             || now - answered > outage_tolerated)
      return change;
    if (timeout_s == 0 || now - began < std::chrono::seconds{timeout_s})
      continue;
    MUSTER_TRY(change);
    return fail(errc::deadline_exceeded,
                "the change " + id + " is still " + string_at(*change, "state")
                    + " after " + std::to_string(timeout_s) + " s");
  }
}

result<void> require_completed(const result<value>& change) {
  MUSTER_TRY(change);
  if (text_at(*change, "state") == "COMPLETED")
    return {};
  auto message = "the change " + string_at(*change, "id") + " is "
                 + string_at(*change, "state");
  if (const auto& steps = items_at(*change, "history"); !steps.empty())
    for (const auto& [field, before] :
         {std::pair{"actor", " by "}, {"note", ": "}})
      if (const auto text = text_at(steps.back(), field); !text.empty())
        message += before + printable(text);
  return fail(errc::aborted, std::move(message));
}

/// The first word is the ID, for scripts.
output summary_of(const result<value>& change, const change_options& wanted) {
  MUSTER_TRY(change);
  const auto state = string_at(*change, "state");
  if (!wanted.is_dry_run && !wanted.waits)
    explain(*change);
  if (state == "COMPLETED" && number_at(*change, "approvalsNeeded") == 0
      && number_at(*change, "stages") == 0 && !flag_at(*change, "isEmergency"))
    warn("no policy requires approval for this config, and this change had no "
         "stages");
  if (wanted.format != "table")
    return document_of(*change, wanted.format);
  if (state == "UNCHANGED")
    return "unchanged\n";
  if (!wanted.is_dry_run)
    return string_at(*change, "id") + ' ' + state + '\n';
  if (number_at(*change, "stages") != 0)
    warn("Consul KV, Envoy, Kubernetes, Apollo links, the SQL mirror and other "
         "datacenters get this change after the last stage, all at once");
  return rollout_text(*change) + diff_of(*change)
         + "dry run: the change would be " + state + '\n';
}

output submit(const node_client& node, const change_options& wanted,
              node_request request, boost::json::object body) {
  body["note"] = wanted.note;
  body["emergency"] = wanted.emergency;
  request.method = "POST";
  request.bytes = boost::json::serialize(body);
  if (wanted.is_dry_run)
    request.query.insert(request.query.end(),
                         {{"dryRun", "true"}, {"clients", "true"}});
  auto change = call_changes(node, std::move(request));
  if (change)
    std::ranges::for_each(strings_at(*change, "warnings"), warn);
  if (change && wanted.waits && is_open(*change)) {
    const auto id = string_at(*change, "id");
    warn("waiting for the "
         + std::string(text_at(*change, "state") == "PENDING" ? "approval"
                                                              : "rollout")
         + " of the change " + id);
    change = wait_for_end(node, id, wanted.timeout_s);
    MUSTER_TRY(require_completed(change));
  }
  return summary_of(change, wanted);
}

result<value> policy_facts(const node_client& node, parameters query) {
  return call_admin_api(
      node,
      {.method = "POST", .path = "/muster/v1/masks", .query = std::move(query)},
      node.name() + " has no change requests; is this the main port?");
}

/// A mistyped namespace has no policy, so the change would complete at once and
/// let a pipeline pass.
result<void> require_policy(const node_client& node, parameters query) {
  const auto found = policy_facts(node, std::move(query));
  if (!found)
    return std::unexpected(without_unknown_outcome(found.error()));
  if (flag_at(*found, "needsRequest"))
    return {};
  return fail(errc::not_found,
              "nothing was changed; correct the namespace's ID, or create it");
}

bool is_parsed_by_clients(const change_options& options) {
  const auto type = muster::config::type_of_name(
      options.type.empty() ? options.name : '.' + options.type);
  return type != "text" && type != "html";
}

result<std::string> read_content(const change_options& wanted) {
  auto text = wanted.action == "SET_SCHEMA"
                  ? muster::source::read_text(wanted.file)
                  : read_file(wanted.file);
  if (text && !is_utf8(*text))
    return fail(errc::invalid_argument,
                wanted.file + ": is not UTF-8; save the file in that encoding");
  if (text && wanted.api == "nacos" && ascii::trim(*text, " \t\r\n").empty())
    return fail(errc::invalid_argument,
                wanted.file
                    + ": is blank; to delete the config, use --delete instead");
  if (!text || !is_parsed_by_clients(wanted))
    return text;
  const auto content = common::without_byte_order_mark(*text);
  if (content.size() != text->size())
    warn(wanted.file
         + ": its byte order mark is left out, because many "
           "parsers reject it");
  return std::string(content);
}

} // namespace

output create(const node_client& node, const change_options& wanted) {
  boost::json::object body{{"action", wanted.action},
                           {"type", wanted.type},
                           {"gray", wanted.is_gray}};
  body["grayIps"] =
      boost::json::array(wanted.gray_ips.begin(), wanted.gray_ips.end());
  body["grayLabels"] =
      boost::json::array(wanted.gray_labels.begin(), wanted.gray_labels.end());
  if (auto plan = plan_from(wanted.rollout); !plan.is_null())
    body["rollout"] = std::move(plan);
  if (!wanted.if_md5.empty())
    body["ifMd5"] = wanted.if_md5;
  if (!wanted.file.empty()) {
    const auto content = read_content(wanted);
    MUSTER_TRY(content);
    body["content"] = *content;
  }
  auto query = scope_query(wanted);
  query.emplace_back("config", wanted.group.empty()
                                   ? wanted.name
                                   : wanted.group + '/' + wanted.name);
  if (wanted.api == "nacos" && warn_of_unknown_namespace(node, wanted.scope))
    MUSTER_TRY(require_policy(node, query));
  return submit(node, wanted, {.path = "", .query = std::move(query)},
                std::move(body));
}

std::vector<std::string> hazards_of_publish(const node_client& node,
                                            const std::string& space,
                                            const std::string& path,
                                            const std::string& content,
                                            const std::string& type) {
  parameters query{{"api", "nacos"}, {"scope", space}, {"config", path}};
  if (const auto facts = policy_facts(node, query);
      !facts || !flag_at(*facts, "hasPolicy")
      || flag_at(*facts, "needsRequest"))
    return {};
  query.emplace_back("dryRun", "true");
  const boost::json::object body{{"content", content}, {"type", type}};
  const auto tried = call_changes(node, {.method = "POST",
                                         .path = "",
                                         .bytes = boost::json::serialize(body),
                                         .query = std::move(query)});
  return tried ? strings_at(*tried, "warnings") : std::vector<std::string>{};
}

output list(const node_client& node, const change_options& wanted) {
  boost::json::array changes;
  std::string from;
  do {
    auto query = scope_query(wanted);
    query.emplace_back("all", wanted.with_ended ? "true" : "false");
    query.emplace_back("limit", std::to_string(std::min(wanted.limit, 1'000U)));
    query.emplace_back("from", from);
    const auto page = call_changes(node, {.path = "", .query = query});
    MUSTER_TRY(page);
    for (const auto& change : items_at(*page, "changes"))
      changes.push_back(change);
    from = string_at(*page, "next");
  } while (!from.empty() && changes.size() <= wanted.limit);
  if (changes.size() > wanted.limit) {
    changes.resize(wanted.limit);
    warn("there are more changes; raise --limit to see them");
  }
  return shown(wanted.format == "table" ? table_of(changes)
                                        : typed_table_of(changes),
               wanted.format);
}

output show(const node_client& node, const change_options& wanted) {
  const auto path = path_of(wanted.id);
  MUSTER_TRY(path);
  const auto change =
      wanted.reveals
          ? call_changes(node, {.method = "POST", .path = *path + "/reveal"})
          : call_changes(node, {.path = *path});
  MUSTER_TRY(change);
  if (wanted.format != "table")
    return document_of(*change, wanted.format);
  boost::json::array only;
  only.push_back(*change);
  auto head = table_of(only);
  // The history has the time and the note.
  head.names.resize(head.names.size() - 2);
  head.rows.front().resize(head.names.size());
  for (const auto& [name, text] :
       {std::pair{"editors", join(strings_at(*change, "editors"), ",")},
        {"reverts", string_at(*change, "reverts")},
        {"revertedBy", string_at(*change, "revertedBy")}})
    if (!text.empty()) {
      head.names.emplace_back(name);
      head.rows.front().push_back(text);
    }
  text_table history{{"time", "event", "actor", "note"}, {}};
  for (const auto& step : items_at(*change, "history")) {
    auto& row = history.rows.emplace_back();
    for (const auto& name : history.names)
      row.push_back(stringify(step, name));
  }
  explain(*change);
  std::ranges::for_each(strings_at(*change, "warnings"), warn);
  if (flag_at(*change, "isMasked"))
    warn("the diff hides secrets; --reveal shows them");
  const auto diff = diff_of(*change);
  return as_table(head) + '\n' + as_table(history) + '\n'
         + rollout_text(*change)
         + (diff.empty() ? "No diff is stored; see Conflux's proposal.\n"
                         : diff);
}

output act(const node_client& node, const change_options& wanted,
           const std::string& verb) {
  const auto path = path_of(wanted.id);
  MUSTER_TRY(path);
  return submit(node, wanted, {.path = *path + '/' + verb}, {});
}

output purge(const node_client& node, const change_options& wanted) {
  node_request request{.method = "DELETE", .path = ""};
  if (wanted.older_than_days) {
    request.query = scope_query(wanted);
    request.query.emplace_back("olderThanDays",
                               std::to_string(*wanted.older_than_days));
  } else {
    const auto path = path_of(wanted.id);
    MUSTER_TRY(path);
    request.path = *path;
  }
  const auto done = call_changes(node, std::move(request));
  MUSTER_TRY(done);
  if (!wanted.api.empty() && number_at(*done, "purged") == 0)
    warn("no change matched; check the name after " + wanted.scope_flag);
  if (wanted.format != "table")
    return conflux::shown_as(wanted.format, *done, {});
  return "changes purged: " + stringify(*done, "purged") + '\n';
}

output wait(const node_client& node, const change_options& wanted) {
  const auto change = wait_for_end(node, wanted.id, wanted.timeout_s);
  MUSTER_TRY(require_completed(change));
  return summary_of(change, wanted);
}

} // namespace muster::ctl::change_requests
