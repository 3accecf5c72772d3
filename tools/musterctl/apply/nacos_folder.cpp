#include "tools/musterctl/apply/nacos_folder.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/error_reason.hpp"
#include "actors/core/base/md5.hpp"
#include "actors/core/model/config/fields.hpp"
#include "actors/node/config_folder/nacos_files.hpp"
#include "protocols/apis/nacos/codec/config_type.hpp"
#include "tools/musterctl/apply/file_tree.hpp"
#include "tools/musterctl/apply/protected_config.hpp"
#include "tools/musterctl/apply/report.hpp"
#include "tools/musterctl/client/contexts.hpp"
#include "tools/musterctl/client/nacos_api.hpp"
#include "tools/musterctl/conflux/client.hpp"
#include "tools/musterctl/io/contents.hpp"
#include "tools/musterctl/io/diagnostics.hpp"
#include "tools/musterctl/io/text_diff.hpp"

namespace muster::ctl::gitops {

namespace {
namespace nacos_apply {

using namespace conflux;

using config_folder::nacos_layout;

constexpr const char* configs_path = "/v3/admin/cs/config";

/// The AI registries store each entry as several configs in these groups.
bool is_registry_group(const std::string& group) {
  static const std::set<std::string> groups{
      "agent",           "agent-version",      "mcp-resources",
      "mcp-server",      "mcp-server-drafts",  "mcp-server-versions",
      "mcp-tools",       "nacos-ai-agentspec", "nacos-ai-agentspec-version",
      "nacos-ai-prompt", "nacos-ai-skill",     "nacos-ai-skill-version"};
  return groups.contains(group) || group.starts_with("agentspec__");
}

struct config_name {
  std::string space, group, data_id;

  auto operator<=>(const config_name&) const = default;
  std::string path() const { return space + '/' + group + '/' + data_id; }
  parameters key() const {
    return {{"namespaceId", space}, {"groupName", group}, {"dataId", data_id}};
  }
};

/// What a file wants, and after `compare` what must change for that.
struct config_file {
  std::string content;
  /// By the API's names. Metadata that is absent here stays as it is.
  std::map<std::string, std::string> metadata;
  json::value there; ///< null if the config does not exist or was not read
  std::string action = "none";
  std::string diff;
  /// Set if a policy requires a change request for the action.
  std::optional<protected_config> policy;
};

class run {
public:
  explicit run(const command_options& wanted)
      : tree_(
          read_tree(wanted.file, nacos_layout,
                    [this](file_tree& tree, const std::filesystem::path& file) {
                      read(tree, file);
                    })),
        node_(must(node_client::of_user({wanted.server, wanted.ca}))),
        policies_(node_, true), done_(wanted), message_(wanted.description) {
    plan(wanted.prunes);
    if (done_.is_dry())
      check_write_permissions();
  }

  void execute_command() {
    for (const auto& [name, file] : files_)
      try {
        if (file.policy) {
          propose(name, file, *file.policy);
          continue;
        }
        if (file.action == "none") {
          report_unchanged(name);
          continue;
        }
        if (!done_.is_dry())
          change_one(name, file);
        done_.add(name.path(), file.action, "", file.diff);
      } catch (const stop& refusal) {
        done_.abort(name.path(), refusal.why);
      }
    policies_.warn_of_other_changes("nacos", tree_.scopes, done_);
    done_.finish();
  }

private:
  void read(file_tree& tree, const std::filesystem::path& file) {
    const std::vector<std::string> parts(file.begin(), file.end());
    for (const auto& part : parts)
      if (!ascii::is_made_of(part, "-_.:"))
        refuse(file.string()
               + ": a name has only ASCII letters, digits and -_.:");
    for (auto& given : read_nacos_file(tree, file)) {
      auto& wanted = files_[{given.space, given.group, given.data_id}];
      wanted.content = std::move(given.content);
      wanted.metadata = std::move(given.metadata);
    }
  }

  std::set<std::string> namespaces() const {
    std::set<std::string> spaces{"public"};
    const auto listed =
        must(ask_data(node_, {.path = "/v3/console/core/namespace/list"}));
    for (const auto& each : items_at(listed))
      spaces.insert(stringify(each, "namespace"));
    return spaces;
  }

  bool has_files(const std::string& space, const std::string& group) const {
    const auto first = files_.lower_bound({space, group, ""});
    return first != files_.end() && first->first.space == space
           && first->first.group == group;
  }

  /// Returns the MD5 of each config in the folder's groups.
  std::map<config_name, std::string>
  stored(const std::set<std::string>& spaces) const {
    std::map<config_name, std::string> out;
    for (const auto& [space, group] : tree_.scopes) {
      if (!spaces.contains(space))
        refuse("the namespace " + space
               + " does not exist; create it with "
                 "'musterctl namespace add "
               + shell_word(space).append("'. Nothing was changed"));
      // With files, a group such as "agent" can be the user's own.
      if (is_registry_group(group) && !has_files(space, group)) {
        warn((space + '/')
                 .append(group)
                 .append(" belongs to an AI registry, so its empty directory "
                         "is ignored"));
        continue;
      }
      const auto rows = must(list(node_, {configs_path, {"dataId", "md5"}},
                                  {{"namespaceId", space},
                                   {"groupName", group},
                                   {"search", "accurate"}}));
      for (const auto& row : rows.rows)
        out[{space, group, row[0]}] = row[1];
    }
    return out;
  }

  /// Returns null if the config does not exist.
  json::value fetch(const config_name& name) const {
    node_request request{.path = configs_path,
                         .query = name.key(),
                         .response_bytes_max = file_bytes_max};
    request.query.emplace_back("withRevision", "true");
    auto found = ask_data(node_, request);
    if (!found && found.error().reason == error_reason::config_not_found)
      return nullptr;
    if (found && value_at(*found, "revision").is_null()) {
      // An older node says only on this route whether a config is a copy.
      request.path = "/v3/console/cs/config";
      found = ask_data(node_, request);
    }
    return must(std::move(found));
  }

  protected_config policy_of(const config_name& name) {
    return {policies_, "nacos", name.space, name.group + '/' + name.data_id};
  }

  void compare_content(const config_name& name, config_file& file,
                       std::string before) {
    const auto policy = policy_of(name);
    if (policy.needs_request())
      file.policy = policy;
    if (before == file.content)
      return;
    // Logs of pipelines must not show secrets.
    if (!name.data_id.starts_with("cipher-")) {
      auto after = file.content;
      policy.mask(before, after, field_of(file, "type"));
      file.diff = unified_diff(
          {file.there.is_null() ? "/dev/null" : name.path(), std::move(before)},
          {name.path(), std::move(after)});
    }
    if (file.diff.empty())
      file.diff = "The content differs.\n";
  }

  void compare(const config_name& name, config_file& file, bool is_listed) {
    if (is_listed)
      file.there = fetch(name);
    const bool exists = !file.there.is_null();
    if (!exists)
      file.metadata.try_emplace("type", nacos::type_by_extension(name.data_id));
    if (!stringify(file.there, "encryptedDataKey").empty())
      refuse("its clients encrypt it, so they must publish it");
    const auto before = stringify(file.there, "content");
    if (before != file.content
        || field_of(file, "type") != stringify(file.there, "type"))
      compare_content(name, file, before);
    for (const auto& [field, value] : file.metadata)
      if (const auto was = stringify(file.there, field); exists && was != value)
        file.diff.append(field)
            .append(": '" + was)
            .append("' -> '" + value + "'\n");
    if (file.diff.empty())
      return;
    if (const auto reason = stringify(file.there, "readOnlyReason");
        !reason.empty())
      refuse("it is a copy; " + reason);
    file.action = exists ? "update" : "create";
    if (file.policy)
      file.policy->validate(request_for(file));
    else
      validate(name, file);
  }

  static std::string field_of(const config_file& file,
                              const std::string& field) {
    const auto given = file.metadata.find(field);
    return given != file.metadata.end() ? given->second
                                        : stringify(file.there, field);
  }

  static parameters form_of(const config_name& name, const config_file& file) {
    auto form = name.key();
    // The server keeps the application and the tags unless they are sent.
    const auto add = [&](const std::string& field) {
      if (auto value = field_of(file, field);
          !value.empty() || file.metadata.contains(field))
        form.emplace_back(field, std::move(value));
    };
    add("type");
    for (const auto& field : model::config_fields)
      add(std::string(field.about.nacos_name));
    form.emplace_back("content", file.content);
    return form;
  }

  /// In a dry run, a user with read-only access still sees the differences.
  void validate(const config_name& name, const config_file& file) const {
    const auto type = field_of(file, "type");
    const bool has_syntax = !type.empty() && type != "text" && type != "html";
    const auto verdict =
        ask_data(node_, {.method = "POST",
                         .path = std::string(configs_path) + "/validate",
                         .query = {{"asPublish", "true"}},
                         .form = form_of(name, file)});
    if (!verdict && done_.is_dry()
        && verdict.error().code == errc::permission_denied)
      return print_notice(name.path()
                          + " was not validated: " + verdict.error().message);
    // An older node checks only the syntax, and rejects types that have none.
    if (!verdict && !has_syntax
        && verdict.error().code == errc::failed_precondition)
      return;
    const auto found = must(verdict);
    if (const auto refusal = stringify(found, "refusal"); !refusal.empty())
      refuse("the server would reject it: " + refusal);
    if (has_syntax && value_at(found, "valid") == false)
      refuse("invalid " + type + " in line " + stringify(found, "line") + ": "
             + stringify(found, "cause"));
  }

  void plan(bool prunes) {
    const auto spaces = namespaces();
    const auto md5s = stored(spaces);
    fault_list faults;
    for (auto& [name, file] : files_)
      try {
        const auto md5 = md5s.find(name);
        if (md5 == md5s.end() || !file.metadata.empty()
            || md5->second != plain_md5_hex(file.content))
          compare(name, file, md5 != md5s.end());
      } catch (const stop& refusal) {
        // Invalid files come with status 200, so an HTTP error is not their
        // fault.
        const auto& why = refusal.why;
        faults.add(name.path(), why.code == errc::failed_precondition
                                    ? error{errc::internal, why.message}
                                    : why);
      }
    faults.stop_if_any();
    if (!prunes && !done_.is_dry())
      return;
    std::vector<std::string> kept;
    for (const auto& [name, md5] : md5s) {
      if (files_.contains(name) || !nacos_layout.can_be_config(name.data_id))
        continue;
      if (prunes)
        plan_deletion(name);
      else if (!is_registry_group(name.group))
        kept.push_back(name.path());
    }
    warn_of_configs_without_file(kept);
    warn_of_groups_without_directory(groups_without_directory(spaces));
  }

  void plan_deletion(const config_name& name) {
    auto config = fetch(name);
    if (!config.is_object() || !stringify(config, "readOnlyReason").empty())
      return;
    config.get_object().erase("content");
    auto& file = files_[name];
    file.there = std::move(config);
    file.action = "delete";
    if (auto policy = policy_of(name); policy.needs_request())
      file.policy = std::move(policy);
  }

  /// The preview of an import needs the permission of a write, but changes
  /// nothing and is not audited. Without an archive, only its status matters.
  void check_write_permissions() {
    for (const auto& [name, file] : files_) {
      if (file.action == "none")
        continue;
      const auto response =
          node_.send({.method = "POST",
                      .path = "/v3/console/cs/config/import/preview",
                      .query = name.key()});
      if (response && (response->status == 200 || response->status == 400))
        continue;
      const auto why = response ? node_.failure(*response) : response.error();
      if (why.code != errc::permission_denied)
        return print_notice("Write permissions were not checked: "
                            + without_unknown_outcome(why).message);
      done_.add_denied(name.path());
    }
  }

  /// Judges by the group's first configs, because each takes a request. The
  /// result only selects a warning, so an error does not stop the run.
  bool has_only_copies(const std::string& space,
                       const std::string& group) const {
    try {
      const auto page =
          must(ask_data(node_, {.path = std::string(configs_path) + "/list",
                                .query = {{"namespaceId", space},
                                          {"groupName", group},
                                          {"search", "accurate"},
                                          {"pageSize", "20"}}}));
      return std::ranges::none_of(
          items_at(page, "pageItems"), [&](const json::value& row) {
            const auto config = fetch({space, group, stringify(row, "dataId")});
            return stringify(config, "readOnlyReason").empty();
          });
    } catch (const stop&) {
      return false;
    }
  }

  std::vector<std::string>
  groups_without_directory(const std::set<std::string>& spaces) const {
    std::vector<std::string> out;
    for (const auto& space : tree_.top_folders) {
      if (!spaces.contains(space))
        continue;
      const auto groups =
          ask_data(node_, {.path = std::string(configs_path) + "/groups",
                           .query = {{"namespaceId", space}}});
      if (!groups) {
        warn("cannot list the groups of " + space + ": "
             + groups.error().message);
        continue;
      }
      for (const auto& row : items_at(*groups))
        if (const auto group = stringify(row, "groupName");
            !std::ranges::binary_search(tree_.scopes, std::pair(space, group))
            && !is_registry_group(group) && !has_only_copies(space, group))
          out.push_back((space + '/').append(group));
    }
    return out;
  }

  /// An older node has no revisions, and cannot make a deletion conditional.
  bool has_changed_on_older_node(const config_name& name,
                                 const json::value& compared) const {
    if (compared.is_null() || !value_at(compared, "revision").is_null())
      return false;
    const auto current = fetch(name);
    return value_at(current, "md5") != value_at(compared, "md5")
           || value_at(current, "modifyTime")
                  != value_at(compared, "modifyTime");
  }

  /// Writes only if the config is as it was at the comparison.
  void change_one(const config_name& name, const config_file& file) const {
    node_request sent{.method = "POST", .path = configs_path};
    if (file.action == "delete") {
      sent.method = "DELETE";
      sent.query = name.key();
    } else {
      sent.form = form_of(name, file);
      // No content has the MD5 "absent", so that allows only a new config.
      sent.headers.emplace_back("casMd5",
                                file.there.is_null()
                                    ? "absent"
                                    : printable(stringify(file.there, "md5")));
    }
    if (auto revision = stringify(file.there, "revision"); !revision.empty())
      sent.query.emplace_back("ifRevision", std::move(revision));
    constexpr const char* conflict =
        "someone else changed it during this run, and their change was kept";
    if (has_changed_on_older_node(name, file.there))
      refuse(conflict, errc::aborted);
    const auto written = ask_data(node_, sent);
    if (!written && written.error().code == errc::aborted)
      refuse(conflict, errc::aborted);
    must(written);
  }

  void report_unchanged(const config_name& name) {
    if (const auto other = policies_.rollout_of(
            "nacos", name.space, name.group + '/' + name.data_id))
      return done_.add(name.path(), "conflict", other->id, "", other->state);
    done_.add(name.path(), "none", "", "");
  }

  protected_config::request request_for(const config_file& file) const {
    if (file.action == "delete")
      return {.action = "DELETE", .message = message_};
    return {.content = file.content,
            .type = field_of(file, "type"),
            .message = message_};
  }

  /// A change request has no other metadata than the type, and that needs no
  /// approval. A new config gets it in the run after its creation.
  void write_metadata(const config_name& name, config_file file) const {
    file.metadata.erase("type");
    const auto is_stored = [&file](const auto& field) {
      return field.second == stringify(file.there, field.first);
    };
    if (file.action != "update"
        || std::ranges::all_of(file.metadata, is_stored))
      return;
    file.content = stringify(file.there, "content");
    change_one(name, file);
  }

  void propose(const config_name& name, const config_file& file,
               const protected_config& policy) {
    if (!done_.is_dry())
      write_metadata(name, file);
    const auto made = policy.propose(request_for(file), done_.is_dry());
    if (made.state == "COMPLETED")
      return done_.add(name.path(), file.action, "", file.diff);
    done_.add(name.path(), made.action, made.change,
              file.action == "delete" ? deletion_text : file.diff, made.state);
  }

  std::map<config_name, config_file> files_;
  const tree_summary tree_;
  const node_client node_;
  policy_source policies_;
  report done_;
  const std::string message_;
};

} // namespace nacos_apply
} // namespace

result<std::string> apply_nacos_folder(conflux::command_options options) {
  if (options.server.empty())
    options.server = default_nodes();
  if (options.server.empty())
    options.server = node_options().node;
  if (options.output.empty())
    options.output = "table";
  try {
    nacos_apply::run(options).execute_command();
    return std::string();
  } catch (const conflux::stop& ended) {
    return fail(ended.why.code, printable(ended.why.message));
  }
}

} // namespace muster::ctl::gitops
