#include "tools/musterctl/policy/policy_requests.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/node/settings/text_file.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/client/admin_api.hpp"
#include "tools/musterctl/conflux/documents.hpp"
#include "tools/musterctl/io/diagnostics.hpp"
#include "tools/musterctl/nacos/namespace_check.hpp"
#include "tools/musterctl/policy/policy_edit.hpp"

namespace muster::ctl::policy_requests {

namespace {

using boost::json::value;

/// `set` warns of this many configs, and `check` lists all.
constexpr std::size_t warnings_max = 10;

/// The path of `request` is relative to that of the policies.
result<value> call_policies(const node_client& node, node_request request) {
  request.path.insert(0, "/muster/v1/policies");
  return call_admin_api(node, std::move(request),
                        node.name()
                            + " runs a version of Muster without policies");
}

result<value> stored_policy(const node_client& node,
                            const policy_options& wanted) {
  return call_policies(node, {.path = "/policy", .query = scope_query(wanted)});
}

std::pair<std::string, std::string> split_rule(const std::string& rule) {
  const auto mark = rule.find('=');
  return {rule.substr(0, mark), rule.substr(mark + 1)};
}

/// A YAML file with `port:80` is one string, to which `required` does not
/// apply.
void warn_if_any_text_passes(const std::string& path, const value& schema) {
  const auto has = [&schema](const char* keyword) {
    return !value_at(schema, keyword).is_null();
  };
  if ((has("required") || has("properties")) && !has("type"))
    warn(path
         + R"( has no "type": "object", so it accepts a config that is a )"
           "single text or only comments");
}

result<boost::json::object> read_schema(const std::string& path) {
  const auto text = muster::source::read_text(path);
  MUSTER_TRY(text);
  if (!is_utf8(*text))
    return fail(errc::invalid_argument,
                path + ": is not UTF-8; save the file in that encoding");
  const auto name = to_utf8(std::filesystem::path(path).filename().string());
  return boost::json::object{{"schema", *text}, {"name", name}};
}

result<value> policy_from(const policy_options& wanted) {
  boost::json::array formats, schemas, files, exemptions, sources;
  for (const auto& rule : wanted.formats) {
    const auto [pattern, format] = split_rule(rule);
    formats.push_back({{"pattern", pattern}, {"format", format}});
  }
  for (const auto& rule : wanted.schemas) {
    const auto [pattern, path] = split_rule(rule);
    auto schema = read_schema(path);
    MUSTER_TRY(schema);
    warn_if_any_text_passes(path, parse_or_null(string_at(*schema, "schema")));
    (*schema)["pattern"] = pattern;
    schemas.push_back(std::move(*schema));
  }
  for (const auto& path : wanted.ref_files) {
    auto file = read_schema(path);
    MUSTER_TRY(file);
    files.push_back(std::move(*file));
  }
  for (const auto& pattern : wanted.exemptions)
    exemptions.emplace_back(pattern);
  for (const auto& source : wanted.trusted_sources)
    sources.emplace_back(source);
  boost::json::object out{{"formats", std::move(formats)},
                          {"schemas", std::move(schemas)},
                          {"exemptions", std::move(exemptions)},
                          {"trustedSources", std::move(sources)}};
  if (!files.empty())
    out["references"].emplace_object()["files"] = std::move(files);
  if (wanted.is_strict)
    out["strict"] = true;
  if (!wanted.approvers.empty())
    out["approval"] = {{"role", wanted.approvers},
                       {"count", std::max(wanted.approvals, 1U)}};
  if (auto plan = plan_from(wanted.rollout); !plan.is_null())
    out["rollout"] = std::move(plan);
  if (!wanted.masks.empty())
    out["masks"] = boost::json::array(wanted.masks.begin(), wanted.masks.end());
  return out;
}

/// The first column is the flag that sets the rule.
text_table rules_of(const value& policy) {
  text_table out{{"rule", "pattern", "value"}, {}};
  for (const auto& rule : items_at(policy, "formats"))
    out.rows.push_back(
        {"format", stringify(rule, "pattern"), stringify(rule, "format")});
  for (const auto& rule : items_at(policy, "schemas"))
    out.rows.push_back(
        {"schema", stringify(rule, "pattern"), stringify(rule, "name")});
  if (flag_at(policy, "strict"))
    out.rows.push_back({"strict", "", "true"});
  for (const auto& pattern : items_at(policy, "exemptions"))
    out.rows.push_back({"exempt", stringify(pattern), ""});
  for (const auto& source : items_at(policy, "trustedSources"))
    out.rows.push_back({"trust", "", stringify(source)});
  if (const auto& rule = value_at(policy, "approval"); !rule.is_null()) {
    out.rows.push_back({"approvers", "", stringify(rule, "role")});
    out.rows.push_back({"approvals", "", stringify(rule, "count")});
  }
  for (const auto& [flag, text] : flags_of_plan(value_at(policy, "rollout")))
    out.rows.push_back({flag, "", text});
  for (const auto& pattern : items_at(policy, "masks"))
    out.rows.push_back({"mask", "", stringify(pattern)});
  return out;
}

/// `set` replaces all rules, which a user may take for adding one.
void warn_of_dropped_rules(const value& before, const value& after) {
  const auto kept = rules_of(after).rows;
  const auto replaced = rules_of(before).rows;
  bool has_dropped = false;
  for (const auto& row : replaced)
    if (std::ranges::none_of(kept, [&row](const auto& other) {
          return other[0] == row[0] && other[1] == row[1]
                 && (other[2] == row[2] || !row[1].empty());
        })) {
      has_dropped = true;
      warn("the new policy does not have the rule --" + row[0] + ' ' + row[1]
           + (row[1].empty() || row[2].empty() ? "" : "=") + row[2]);
    }
  if (has_dropped)
    warn("'policy set' replaces all rules; 'policy update' keeps the others");
}

struct comparison {
  std::int64_t configs = 0;
  /// One line for each config that is invalid or held back.
  std::vector<std::string> problems;
  /// The same for those that only a strict policy refuses.
  std::vector<std::string> hazards;
};

/// Compares the existing configs with `policy`, and warns of what it does not
/// cover. Unless `is_stored`, the policy is sent along.
result<comparison> compare(const node_client& node,
                           const policy_options& wanted, const value& policy,
                           bool is_stored) {
  comparison out;
  std::map<std::string, std::string> problems;
  std::set<std::string> notes, matched;
  std::string from;
  do {
    auto query = scope_query(wanted);
    query.emplace_back("from", from);
    const auto page = call_policies(
        node, {.method = "POST",
               .path = "/check",
               .bytes = is_stored ? "" : boost::json::serialize(policy),
               .query = std::move(query),
               .at_most = milliseconds{300'000}});
    if (!page)
      return std::unexpected(without_unknown_outcome(page.error()));
    out.configs += number_at(*page, "configs");
    // That a newer version is held back says more than the current one's fault.
    for (const auto& one : items_at(*page, "violations"))
      problems.try_emplace(stringify(one, "config"),
                           ": " + stringify(one, "problem"));
    for (const auto& one : items_at(*page, "held"))
      problems[stringify(one, "config")] =
          " is held back: " + stringify(one, "problem");
    for (const auto& finding : items_at(*page, "warnings"))
      out.hazards.push_back(stringify(finding, "config") + ": "
                            + stringify(finding, "problem"));
    for (auto& note : strings_at(*page, "notes"))
      notes.insert(std::move(note));
    for (auto& pattern : strings_at(*page, "matchedPatterns"))
      matched.insert(std::move(pattern));
    from = string_at(*page, "next");
  } while (!from.empty());
  for (const auto& [config, problem] : problems)
    out.problems.push_back(config + problem);
  std::ranges::for_each(notes, warn);
  if (out.configs == 0 && notes.empty())
    warn("the policy covers no config yet; check the name " + wanted.scope
         + " and the exemptions");
  const auto rules = rules_of(policy);
  for (const auto& row : rules.rows)
    if (!row[1].empty() && notes.empty() && matched.insert(row[1]).second)
      warn("the pattern " + row[1] + " matches no config yet");
  std::ranges::sort(out.problems, natural_less);
  std::ranges::sort(out.hazards, natural_less);
  return out;
}

void warn_of_hazards(const comparison& found, std::size_t shown_max) {
  const auto& all = found.hazards;
  for (std::size_t at = 0; at < std::min(all.size(), shown_max); ++at)
    warn(all[at]);
  if (!all.empty())
    warn("clients can misread " + std::to_string(all.size())
         + " of the configs; the rule --strict refuses such content");
}

output verdict_of(const result<comparison>& found) {
  MUSTER_TRY(found);
  warn_of_hazards(*found, found->hazards.size());
  const auto covered = "configs checked: " + std::to_string(found->configs);
  if (found->problems.empty())
    return covered + ", problems: 0\n";
  std::string lines;
  for (const auto& line : found->problems)
    lines += printable(line) + '\n';
  std::fputs(lines.c_str(), stdout);
  return fail(errc::failed_precondition,
              covered
                  + ", problems: " + std::to_string(found->problems.size()));
}

void warn_of_problems(const result<comparison>& found,
                      const policy_options& wanted) {
  const auto command =
      "`musterctl policy check " + wanted.scope_flag + ' ' + wanted.scope + '`';
  if (!found)
    return warn("the existing configs were not checked: "
                + found.error().message + "; run " + command);
  warn_of_hazards(*found, warnings_max);
  const auto& all = found->problems;
  for (std::size_t at = 0; at < std::min(all.size(), warnings_max); ++at)
    warn(all[at]);
  if (!all.empty())
    warn("clients keep getting invalid configs until you fix them; " + command
         + " lists all problems (" + std::to_string(all.size()) + ')');
}

result<void> store(const node_client& node, const policy_options& wanted,
                   const value& policy) {
  if (!wanted.is_dry_run)
    MUSTER_TRY(call_policies(node, {.method = "PUT",
                                    .path = "/policy",
                                    .bytes = boost::json::serialize(policy),
                                    .query = scope_query(wanted)}));
  return {};
}

output report_effect(const node_client& node, const policy_options& wanted,
                     const value& policy) {
  const auto found = compare(node, wanted, policy, !wanted.is_dry_run);
  if (wanted.is_dry_run)
    return verdict_of(found);
  warn_of_problems(found, wanted);
  return "done\n";
}

std::vector<std::string> row_of(const value& stamp) {
  const auto& scope = value_at(stamp, "scope");
  const auto env = stringify(scope, "env");
  const auto revision =
      parse_number<std::uint64_t>(stringify(stamp, "revision"));
  const auto* state = flag_at(stamp, "isRemoved") ? "removing" : "pending";
  return {ascii::lower(stringify(scope, "api")),
          (env.empty() ? "" : env + '/') + stringify(scope, "name"),
          flag_at(stamp, "isPending") ? state : "enforced",
          utc_text(revision.value_or(0)), stringify(stamp, "author")};
}

text_table table_of(const boost::json::array& stamps) {
  text_table out{{"api", "scope", "state", "changed", "author"}, {}};
  for (const auto& stamp : stamps)
    out.rows.push_back(row_of(stamp));
  return out;
}

} // namespace

output set(const node_client& node, const policy_options& wanted) {
  const auto policy = policy_from(wanted);
  MUSTER_TRY(policy);
  const auto before = stored_policy(node, wanted);
  if (!before && before.error().code != errc::not_found)
    return std::unexpected(before.error());
  if (wanted.api == "nacos")
    warn_of_unknown_namespace(node, wanted.scope);
  MUSTER_TRY(store(node, wanted, *policy));
  if (before)
    warn_of_dropped_rules(*before, *policy);
  return report_effect(node, wanted, *policy);
}

output update(const node_client& node, const policy_options& wanted) {
  auto named = policy_from(wanted);
  MUSTER_TRY(named);
  // The role and the count can each change without the other.
  named->as_object()["approval"] = {{"role", wanted.approvers},
                                    {"count", wanted.approvals}};
  const auto before = stored_policy(node, wanted);
  if (!before && before.error().code == errc::not_found)
    return fail(errc::not_found, before.error().message
                                     + "; create it with `musterctl policy set "
                                     + wanted.scope_flag + ' '
                                     + shell_word(wanted.scope) + '`');
  MUSTER_TRY(before);
  const auto policy = edit_policy(before->as_object(), *named, wanted.removals);
  MUSTER_TRY(policy);
  MUSTER_TRY(store(node, wanted, *policy));
  return report_effect(node, wanted, *policy);
}

output show(const node_client& node, const policy_options& wanted) {
  const auto policy = stored_policy(node, wanted);
  MUSTER_TRY(policy);
  if (wanted.format != "table")
    return conflux::shown_as(wanted.format, *policy, {});
  boost::json::array stamps;
  stamps.push_back(value_at(*policy, "stamp"));
  const auto rules = rules_of(*policy);
  return as_table(table_of(stamps)) + '\n'
         + (rules.rows.empty() ? "It checks only the syntax.\n"
                               : as_table(rules));
}

output list(const node_client& node, const policy_options& wanted) {
  const auto all = call_policies(node, {.path = ""});
  MUSTER_TRY(all);
  return shown(table_of(items_at(*all, "policies")), wanted.format);
}

output check(const node_client& node, const policy_options& wanted) {
  const auto policy = stored_policy(node, wanted);
  MUSTER_TRY(policy);
  return verdict_of(compare(node, wanted, *policy, true));
}

output remove(const node_client& node, const policy_options& wanted) {
  MUSTER_TRY(call_policies(
      node,
      {.method = "DELETE", .path = "/policy", .query = scope_query(wanted)}));
  return "done\n";
}

void warn_if_no_policy(const node_options& at, const std::string& space) {
  const auto node = node_client::of_user(at);
  if (!node)
    return;
  const auto found =
      call_policies(*node, {.path = "/policy",
                            .query = {{"api", "nacos"}, {"scope", space}}});
  if (!found && found.error().code == errc::not_found)
    warn("the namespace " + space
         + " has no policy in this datacenter; a policy of its former home "
           "does not move with it");
}

} // namespace muster::ctl::policy_requests
