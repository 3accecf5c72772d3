#include "tools/musterctl/nacos/config_client.hpp"

#include <algorithm>
#include <cstdio>

#include <map>
#include <set>
#include <unistd.h>
#include <utility>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/base/md5.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/config/fields.hpp"
#include "protocols/apis/nacos/codec/config_type.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/apply/protected_config.hpp"
#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/client/admin_api.hpp"
#include "tools/musterctl/client/nacos_api.hpp"
#include "tools/musterctl/conflux/documents.hpp"
#include "tools/musterctl/io/contents.hpp"
#include "tools/musterctl/io/diagnostics.hpp"
#include "tools/musterctl/io/progress.hpp"
#include "tools/musterctl/io/text_diff.hpp"
#include "tools/musterctl/policy/change_requests.hpp"
#include "tools/musterctl/xds/rules.hpp"

namespace muster::ctl {

namespace {

namespace json = boost::json;

constexpr const char* config_path = "/v3/admin/cs/config";
constexpr const char* history_path = "/v3/admin/cs/history";
constexpr milliseconds long_work{900'000};

std::string group_of(const config_request& wanted) {
  return wanted.group.empty() ? "DEFAULT_GROUP" : wanted.group;
}

parameters key_of(const config_request& wanted) {
  parameters out{{"namespaceId", wanted.space},
                 {"groupName", group_of(wanted)},
                 {"dataId", wanted.data_id}};
  if (!wanted.version.empty())
    out.emplace_back("nid", wanted.version);
  return out;
}

parameters filter_of(const config_request& wanted) {
  return {{"namespaceId", wanted.space}, {"groupName", wanted.group},
          {"dataId", wanted.data_id},    {"appName", wanted.app_name},
          {"configTags", wanted.tags},   {"search", "blur"}};
}

std::string name_of(const config_request& wanted) {
  return printable(wanted.space + '/' + group_of(wanted) + '/' + wanted.data_id
                   + (wanted.version.empty() ? "" : "@") + wanted.version);
}

/// A complete command for this config, for advice.
std::string command_for(const std::string& verb, const config_request& wanted) {
  return "'musterctl config " + verb + ' ' + shell_word(wanted.data_id)
         + (wanted.space == "public"
                ? ""
                : " --namespace " + shell_word(wanted.space))
         + (wanted.group.empty() ? "" : " --group " + shell_word(wanted.group))
         + "'";
}

result<json::object> ask_object(const node_client& node, node_request what) {
  what.response_bytes_max = file_bytes_max;
  auto data = ask_data(node, what);
  MUSTER_TRY(data);
  if (!data->is_object())
    return fail(errc::data_loss,
                "unexpected response; is this the main port of a Muster node?");
  return std::move(data->get_object());
}

/// Fetches the current config, or the requested history row.
result<json::object> fetch_stored(const node_client& node,
                                  const config_request& wanted) {
  auto found = ask_object(
      node, {.path = wanted.version.empty() ? config_path : history_path,
             .query = key_of(wanted)});
  if (!found && found.error().code == errc::failed_precondition
      && !wanted.version.empty() && !parse_number<std::int64_t>(wanted.version))
    return fail(errc::invalid_argument,
                wanted.version_flag + " takes a version number from "
                    + command_for("history", wanted) + ", not '"
                    + printable(wanted.version) + "'");
  if (!found && found.error().reason == error_reason::config_version_not_found
      && found.error().code == errc::permission_denied)
    return fail(
        errc::not_found,
        "version " + name_of(wanted)
            + " does not exist: the number belongs to another config, or "
              "the version has expired; see "
            + command_for("history", wanted));
  if (!found && found.error().reason == error_reason::config_version_not_found)
    return fail(errc::not_found, "version " + name_of(wanted)
                                     + " does not exist; see "
                                     + command_for("history", wanted));
  if (!found && found.error().reason == error_reason::config_not_found)
    return fail(errc::not_found,
                "config " + name_of(wanted) + " does not exist");
  return found;
}

/// The history row of an update holds the content that was replaced.
bool is_update_row(const json::object& row) {
  return string_at(row, "opType").starts_with('U');
}

/// What an update published is in the next row for the same main or gray
/// version, or it is still current.
result<json::object> published_by(const node_client& node,
                                  config_request wanted,
                                  const json::object& update) {
  const auto gray = string_at(update, "grayName");
  wanted.version.clear();
  auto gray_key = key_of(wanted);
  gray_key.emplace_back("grayName", gray);
  // Read this first, so that a change in between appears as a row.
  auto current =
      gray.empty()
          ? fetch_stored(node, wanted)
          : ask_object(node, {.path = std::string{config_path} + "/gray",
                              .query = gray_key});
  auto history =
      list(node, {history_path, {"id", "publishType"}}, key_of(wanted));
  MUSTER_TRY(history);
  std::ranges::reverse(history->rows);
  for (const auto& row : history->rows) {
    if (!natural_less(string_at(update, "id"), row[0])
        || (row[1] == "gray") == gray.empty())
      continue;
    wanted.version = row[0];
    if (auto next = fetch_stored(node, wanted);
        !next || string_at(*next, "grayName") == gray)
      return next;
  }
  return current;
}

/// Fetches the current config, or the requested version.
result<json::object> fetch(const node_client& node,
                           const config_request& wanted) {
  auto found = fetch_stored(node, wanted);
  if (!found || !is_update_row(*found))
    return found;
  if (wanted.is_as_of)
    return published_by(node, wanted, *found);
  warn("--version selects the content from before this change; for the content "
       "that it published, use --as-of "
       + wanted.version + " instead");
  return found;
}

/// Turns the MD5 that each history row holds into that of the content which
/// `--as-of` selects. The list does not say which gray version a row is about.
void show_published_md5s(text_table& history, std::string newer_md5) {
  for (auto& row : history.rows) {
    const bool is_update = row[2].starts_with('U');
    auto& md5 = row.back();
    if (row[3] == "gray") {
      md5.clear();
    } else if (is_update) {
      std::swap(md5, newer_md5);
    } else {
      newer_md5 = md5;
    }
  }
}

result<named_text> content_of(const node_client& node,
                              const config_request& wanted) {
  const auto found = fetch(node, wanted);
  MUSTER_TRY(found);
  return named_text{name_of(wanted), string_at(*found, "content")};
}

using text_pair = std::pair<std::string, std::string>;

/// Returns the different ways in which the masks of the two namespaces show the
/// texts. Throws `conflux::stop`.
std::set<text_pair> masked_views(const node_client& node,
                                 const config_request& wanted,
                                 const text_pair& texts) {
  gitops::policy_source policies(node, true);
  std::set<text_pair> out;
  for (const auto& space : {wanted.space, wanted.other_space}) {
    if (space.empty())
      continue;
    const gitops::protected_config config(
        policies, "nacos", space, group_of(wanted) + '/' + wanted.data_id);
    if (wanted.reveals)
      config.reveal();
    else if (auto shown = texts; config.mask(shown.first, shown.second, {}))
      out.insert(std::move(shown));
  }
  return out;
}

result<std::string> masked_diff(const node_client& node,
                                const config_request& wanted,
                                const named_text& before,
                                const named_text& after) {
  if (before.text == after.text)
    return std::string();
  std::set<text_pair> views;
  try {
    views = masked_views(node, wanted, {before.text, after.text});
  } catch (const conflux::stop& refusal) {
    return std::unexpected(refusal.why);
  }
  if (views.empty())
    return for_output(unified_diff(before, after));
  warn("the diff hides secrets; --reveal shows them");
  const auto& [was, is] = *views.begin();
  // Each of two views would show what the other one hides.
  if (views.size() > 1 || was == is)
    return "The content differs.\n";
  return for_output(unified_diff({before.name, was}, {after.name, is}));
}

result<std::int64_t> count_configs(const node_client& node, parameters query) {
  query.emplace_back("pageSize", "1");
  const auto page = ask_object(
      node, {.path = std::string{config_path} + "/list", .query = query});
  MUSTER_TRY(page);
  return number_at(*page, "totalCount", -1);
}

/// Returns 1 if exactly this config exists, otherwise 0.
result<std::int64_t> count_named(const node_client& node,
                                 const config_request& wanted) {
  auto query = key_of(wanted);
  query.emplace_back("search", "accurate");
  return count_configs(node, query);
}

/// Returns the fields that a publish would clear unless they are sent again.
result<json::object> kept_fields(const node_client& node,
                                 const config_request& wanted) {
  const auto count = count_named(node, wanted);
  if (!count && count.error().code != errc::permission_denied)
    return std::unexpected(count.error());
  if (count.value_or(0) > 0)
    return fetch(node, wanted);
  json::object fresh;
  fresh["type"] = nacos::type_by_extension(wanted.data_id);
  return fresh;
}

/// Returns the names in one list of an import response.
std::vector<std::string> names_in(const json::object& answer, const char* key) {
  const auto all =
      rows_in(value_at(answer, key), {"", {"itemName", "group", "dataId"}});
  std::vector<std::string> out;
  if (all)
    for (const auto& row : all->rows)
      out.push_back(printable(row[0].empty() ? row[1] + '/' + row[2] : row[0]));
  return out;
}

result<std::string> import_report(const json::object& answer,
                                  const std::string& format) {
  const auto written = std::to_string(number_at(answer, "succCount", -1));
  const auto skipped = std::to_string(number_at(answer, "skipCount", -1));
  const auto unknown = names_in(answer, "unrecognizedData");
  for (const auto& name : unknown)
    std::fprintf(stderr, "not imported: %s\n", name.c_str());
  if (const auto failed = names_in(answer, "failData"); !failed.empty())
    return fail(errc::already_exists,
                failed.front() + " already exists, so the import stopped ("
                    + written + " imported, " + skipped
                    + " skipped); use --policy skip or --policy overwrite");
  text_table counts{{"imported", "skipped", "unrecognized"}, {}};
  counts.json_names.insert(counts.names.begin(), counts.names.end());
  counts.rows.push_back({written, skipped, std::to_string(unknown.size())});
  return shown(counts, format);
}

/// Describes a listener's content by its MD5.
using content_labels = std::map<std::string, std::string>;

/// Adds the content that a rollout serves to some clients. Returns false if
/// there may be such content that the caller cannot see.
bool add_rollout_label(const node_client& node, const config_request& wanted,
                       content_labels& labels) {
  const auto open = call_admin_api(
      node,
      {.path = "/muster/v1/changes",
       .query = {{"api", "nacos"}, {"scope", wanted.space}, {"limit", "1000"}}},
      "");
  if (!open)
    return false;
  const auto path = group_of(wanted) + '/' + wanted.data_id;
  for (const auto& summary : items_at(*open, "changes")) {
    const auto state = text_at(summary, "state");
    if (text_at(summary, "config") != path
        || (state != "RUNNING" && state != "PAUSED"))
      continue;
    const auto id = string_at(summary, "id");
    const auto details = call_admin_api(node,
                                        {.path = "/muster/v1/changes/" + id,
                                         .response_bytes_max = file_bytes_max},
                                        "");
    if (!details || flag_at(*details, "isMasked")) {
      warn("an unknown content may be that of the rollout " + id);
      return false;
    }
    for (const auto& part : items_at(*details, "diff"))
      labels.try_emplace(plain_md5_hex(text_at(part, "after")), "change " + id);
  }
  return true;
}

} // namespace

result<std::string> list_configs(const node_client& node,
                                 const config_request& wanted) {
  const list_kind configs{config_path,
                          {"groupName", "dataId", "type", "appName", "md5"}};
  const auto all =
      with_progress([] { return "listing configs"; },
                    [&] { return list(node, configs, filter_of(wanted)); });
  MUSTER_TRY(all);
  return shown(sorted(*all), wanted.format);
}

result<std::string> get_config(const node_client& node,
                               const config_request& wanted) {
  const auto found = fetch(node, wanted);
  MUSTER_TRY(found);
  if (wanted.format.empty())
    return for_output(string_at(*found, "content"));
  text_table one{{"namespaceId", "groupName", "dataId", "type", "appName",
                  "configTags", "desc", "md5", "content"},
                 {}};
  auto& row = one.rows.emplace_back();
  for (const auto& name : one.names)
    row.push_back(string_at(*found, name));
  return shown(one, wanted.format);
}

result<std::string> put_config(const node_client& node,
                               const config_request& wanted) {
  const auto content = read_file(wanted.file);
  MUSTER_TRY(content);
  if (content->find_first_not_of(" \t\r\n") == std::string::npos)
    return fail(errc::invalid_argument,
                "the content is empty or blank, which a config cannot be; to "
                "delete a config, use "
                    + command_for("remove", wanted));
  if (!is_utf8(*content))
    return fail(errc::invalid_argument,
                "the content is not UTF-8; save it in that encoding");
  const auto kept = kept_fields(node, wanted);
  MUSTER_TRY(kept);
  if (!string_at(*kept, "encryptedDataKey").empty())
    return fail(errc::failed_precondition,
                name_of(wanted)
                    + " is encrypted by its clients; publish it "
                      "with one of them");
  node_request sent{
      .method = "POST", .path = config_path, .form = key_of(wanted)};
  parameters given{{"type", wanted.type},
                   {"desc", wanted.description},
                   {"appName", wanted.app_name},
                   {"configTags", wanted.tags}};
  for (const auto& field : model::detail_fields.subspan<1>())
    given.emplace_back(field.about.nacos_name, "");
  for (const auto& [name, value] : given)
    if (auto text = value.empty() ? string_at(*kept, name) : value;
        !text.empty())
      sent.form.emplace_back(name, std::move(text));
  sent.form.emplace_back("content", *content);
  if (wanted.validates)
    sent.form.emplace_back("validate", "true");
  if (!wanted.cas_md5.empty())
    sent.headers.emplace_back("casMd5", printable(wanted.cas_md5));
  const auto rule = check_if_rule(node, wanted.space, group_of(wanted),
                                  wanted.data_id, *content);
  if (wanted.validates && !rule.error.empty())
    return fail(errc::invalid_argument, rule.error);
  const auto hazards = change_requests::hazards_of_publish(
      node, wanted.space, group_of(wanted) + '/' + wanted.data_id, *content,
      wanted.type);
  MUSTER_TRY(ask_data(node, sent));
  std::ranges::for_each(hazards, warn);
  show_remarks(rule);
  if (!rule.error.empty())
    warn(rule.error);
  return name_of(wanted) + ": done\n";
}

result<std::string> remove_config(const node_client& node,
                                  const config_request& wanted) {
  // The API reports success for any name, so a typo would go unnoticed.
  const auto count = count_named(node, wanted);
  if (!count && count.error().code != errc::permission_denied)
    return std::unexpected(count.error());
  if (count == 0)
    return fail(errc::not_found,
                "config " + name_of(wanted) + " does not exist");
  MUSTER_TRY(change(node, "DELETE", config_path, key_of(wanted)));
  return name_of(wanted) + ": done\n";
}

result<std::string> list_history(const node_client& node,
                                 const config_request& wanted) {
  const list_kind history{
      history_path,
      {"id", "modifyTime", "opType", "publishType", "srcUser", "srcIp", "md5"},
      {"modifyTime"}};
  auto query = key_of(wanted);
  query.emplace_back("withMd5", "true");
  auto all = with_progress([] { return "reading the history"; },
                           [&] { return list(node, history, query); });
  MUSTER_TRY(all);
  const auto current = fetch_stored(node, wanted);
  if (!current && current.error().code != errc::not_found)
    return std::unexpected(current.error());
  show_published_md5s(*all, current ? string_at(*current, "md5") : "");
  all->names = {"version", "time", "change", "kind", "user", "from", "md5"};
  for (auto& row : all->rows) {
    auto& moment = row[1];
    auto& letter = row[2];
    moment = rfc3339_millis(parse_number<std::uint64_t>(moment).value_or(0));
    letter = letter.starts_with('I')   ? "created"
             : letter.starts_with('D') ? "deleted"
                                       : "replaced";
  }
  return shown(*all, wanted.format);
}

result<std::string> list_listeners(const node_client& node,
                                   const config_request& wanted) {
  const auto listeners =
      ask_object(node, {.path = std::string{config_path} + "/listener",
                        .query = key_of(wanted)});
  MUSTER_TRY(listeners);
  content_labels labels;
  labels[""] = "none";
  const bool knows_all = add_rollout_label(node, wanted, labels);
  const auto grays =
      ask_data(node, {.path = std::string{config_path} + "/gray/list",
                      .query = key_of(wanted)});
  MUSTER_TRY(grays);
  for (const auto& gray : items_at(*grays))
    labels.try_emplace(string_at(gray, "md5"),
                       "gray " + string_at(gray, "grayName"));
  // Clients with a wrong namespace or name listen to a config that is missing.
  if (const auto current = fetch_stored(node, wanted))
    labels[string_at(*current, "md5")] = "current";
  else if (current.error().code == errc::not_found)
    warn(current.error().message);
  else
    return std::unexpected(current.error());
  text_table table{{"address", "content", "md5"}, {}};
  for (const auto& listener : object_at(*listeners, "listenersStatus")) {
    const auto md5 = stringify(listener.value());
    labels.try_emplace(md5, knows_all ? "outdated" : "unknown");
    table.rows.push_back({std::string(listener.key()), labels[md5], md5});
  }
  return shown(sorted(std::move(table)), wanted.format);
}

result<std::string> roll_back(const node_client& node,
                              const config_request& wanted) {
  auto stored = wanted;
  // With --version, this only warns: the caller may lack the read permission.
  const auto version = fetch(node, wanted);
  if (!version
      && (wanted.is_as_of || version.error().code == errc::not_found
          || version.error().code == errc::invalid_argument))
    return std::unexpected(version.error());
  const auto gray = version ? printable(string_at(*version, "grayName")) : "";
  if (wanted.is_as_of) {
    if (!version->contains("opType")) {
      if (!gray.empty())
        warn("this version belongs to the gray release '" + gray
             + "', not to the main version");
      return name_of(wanted) + ": already in effect\n";
    }
    stored.version = string_at(*version, "id");
  }
  MUSTER_TRY(change(node, "POST", std::string{history_path} + "/rollback",
                    key_of(stored)));
  if (!gray.empty())
    warn("this republished the gray release '" + gray
         + "'; the main version is unchanged");
  return name_of(wanted) + ": done\n";
}

result<std::string> diff_config(const node_client& node,
                                const config_request& wanted) {
  const auto before = content_of(node, wanted);
  MUSTER_TRY(before);
  if (!wanted.file.empty()) {
    const auto text = read_file(wanted.file);
    MUSTER_TRY(text);
    return masked_diff(node, wanted, *before, {wanted.file, *text});
  }
  auto other = wanted;
  other.version.clear();
  if (!wanted.other_space.empty())
    other.space = wanted.other_space;
  const auto after = content_of(node, other);
  MUSTER_TRY(after);
  return masked_diff(node, wanted, *before, *after);
}

result<std::string> import_configs(const node_client& node,
                                   const config_request& wanted) {
  auto bytes = read_file(wanted.file);
  MUSTER_TRY(bytes);
  const parameters place{{"namespaceId", wanted.space},
                         {"groupName", wanted.group}};
  node_request sent{.method = "POST",
                    .path = std::string{config_path} + "/import",
                    .bytes = std::move(*bytes),
                    .query = place,
                    .at_most = long_work};
  sent.query.emplace_back("policy", wanted.policy);
  if (wanted.validates)
    sent.query.emplace_back("validate", "true");
  const auto state = [&] {
    std::string text = "importing";
    if (const auto count = count_configs(node, place))
      text += ": " + std::to_string(*count) + " configs in the namespace";
    return text;
  };
  const auto answer =
      with_progress(state, [&] { return ask_object(node, std::move(sent)); });
  MUSTER_TRY(answer);
  return import_report(*answer, wanted.format);
}

result<std::string> export_configs(const node_client& node,
                                   const config_request& wanted) {
  const auto is_output = wanted.file == "-";
  if (is_output && isatty(STDOUT_FILENO) != 0)
    return fail(errc::invalid_argument,
                "cannot write a ZIP file to a terminal; redirect the output or "
                "name a file");
  // A typo in a name would produce an empty archive that looks like a backup.
  const auto count = count_configs(node, filter_of(wanted));
  MUSTER_TRY(count);
  if (*count == 0)
    return fail(errc::not_found,
                "no configs match in the namespace " + printable(wanted.space));
  const node_request sent{.path = std::string{config_path} + "/export",
                          .query = filter_of(wanted),
                          .at_most = long_work,
                          .response_bytes_max = file_bytes_max};
  auto bytes = with_progress(
      [&] { return "exporting " + std::to_string(*count) + " configs"; },
      [&] { return node.ask(sent); });
  if (bytes && !bytes->starts_with("PK"))
    return fail(errc::data_loss, "unexpected response: not a ZIP file");
  if (!bytes || is_output)
    return bytes;
  MUSTER_TRY(write_file(wanted.file, *bytes));
  return wanted.file + ": " + std::to_string(bytes->size()) + " bytes\n";
}

} // namespace muster::ctl
