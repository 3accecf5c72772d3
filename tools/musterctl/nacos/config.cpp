// musterctl config …

#include <CLI/CLI.hpp>

#include "actors/core/base/join.hpp"
#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/nacos/config_client.hpp"
#include "tools/musterctl/nacos/explain.hpp"
#include "tools/musterctl/nacos/namespace_check.hpp"
#include "tools/musterctl/policy/scope_options.hpp"

namespace muster::ctl {

namespace {

/// Declares commands that all fill one request.
struct config_commands {
  command_group<config_request> group;

  CLI::App& add(const char* name, const char* about, config_command* does) {
    return *group.add(
        name, about,
        [does](const node_client& node, const config_request& parsed) {
          warn_of_unknown_namespace(node, parsed.space);
          warn_of_unknown_namespace(node, parsed.other_space);
          return does(node, parsed);
        });
  }

  CLI::App& add_for_one(const char* name, const char* about,
                        config_command* does) {
    auto& command = add(name, about, does);
    command
        .add_option("data-id", group.options().data_id, "Name of the config")
        ->required();
    command.add_option("-g,--group", group.options().group,
                       "Group of the config (default: DEFAULT_GROUP)");
    return command;
  }

  CLI::App& add_for_many(const char* name, const char* about,
                         config_command* does) {
    auto& command = add(name, about, does);
    command.add_option("-g,--group", group.options().group,
                       "Only configs in this group; * is a wildcard");
    command.add_option("--data-id", group.options().data_id,
                       "Only configs with this name; * is a wildcard");
    command.add_option("--app", group.options().app_name,
                       "Only configs of this application");
    command.add_option("--tags", group.options().tags,
                       "Only configs with one of these comma-separated tags");
    return command;
  }
};

CLI::Option* add_published_version(CLI::App& command, config_request& wanted,
                                   const char* flag, const std::string& about) {
  const auto select = [&wanted, flag](const std::string& id) {
    if (id.empty())
      throw CLI::ValidationError(flag, "must not be empty");
    wanted.version = id;
    wanted.version_flag = flag;
    wanted.is_as_of = true;
  };
  return command.add_option_function<std::string>(flag, select, about);
}

/// Declares the two ways to select a row of the history.
void add_version_options(CLI::App& command, config_request& wanted,
                         const std::string& verb) {
  auto* as_of = add_published_version(
      command, wanted, "--as-of",
      verb
          + " the content that this row of 'config history' published or "
            "deleted");
  command
      .add_option("--version", wanted.version,
                  verb
                      + " this version; for a 'replaced' row, that is the "
                        "content before the change")
      ->excludes(as_of);
}

void add_reading(config_commands& to) {
  auto& wanted = to.group.options();
  add_output_option(to.add_for_many("list", "List configs", &list_configs),
                    wanted.format);
  auto& get =
      to.add_for_one("get", "Print the content of a config", &get_config);
  add_version_options(get, wanted, "Print");
  add_raw_output_option(get, wanted.format);
  add_output_option(
      to.add_for_one("history", "List the versions of a config, newest first",
                     &list_history),
      wanted.format);
  add_output_option(
      to.add_for_one(
          "listeners",
          "List the clients that listen to a config, and their content",
          &list_listeners),
      wanted.format);
  auto& diff = to.add_for_one(
      "diff", "Compare a config with a file, a version or another namespace",
      &diff_config);
  add_version_options(diff, wanted, "Compare from");
  auto* file = diff.add_option("-f,--file", wanted.file,
                               "Compare with this file; - is standard input");
  diff.add_option("--to-namespace", wanted.other_space,
                  "Compare with the same config in this namespace")
      ->excludes(file);
  diff.add_flag("--reveal", wanted.reveals,
                "Show the secrets that a policy masks; this is audited");
  diff.parse_complete_callback([&wanted, &diff] {
    if (diff.count("--help") == 0 && wanted.version.empty()
        && wanted.file.empty() && wanted.other_space.empty())
      throw CLI::RequiredError("--as-of, --version, --file or --to-namespace");
  });
  to.add_for_many("export", "Export configs to a ZIP file in Nacos' format",
                  &export_configs)
      .add_option("file", wanted.file, "File to create; - is standard output")
      ->required();
}

result<std::string> explain_reading(const node_client& node,
                                    const config_request& wanted) {
  const auto in = [&wanted](const char* default_group) {
    return (wanted.group.empty() ? default_group : wanted.group) + '/'
           + wanted.data_id;
  };
  parameters query{{"api", "nacos"},
                   {"scope", wanted.space},
                   {"config", in("DEFAULT_GROUP")}};
  if (!wanted.apollo_app.empty())
    query = {{"api", "apollo"},
             {"scope", wanted.apollo_app},
             {"config", in("default")}};
  else if (!wanted.tenant.empty())
    query = {{"api", "conflux"},
             {"scope", wanted.tenant},
             {"config", wanted.data_id}};
  query.insert(query.end(),
               {{"ip", wanted.client_ip},
                {"tag", wanted.client_tag},
                {"labels", join(wanted.client_labels, ",")},
                {"user", wanted.client_user},
                {"anonymous", wanted.is_anonymous ? "true" : "false"}});
  return explain_config(node, std::move(query), wanted.format);
}

void add_explain(config_commands& to) {
  auto& wanted = to.group.options();
  auto& command = *to.group.add(
      "explain", "Show which version a client gets, and why", &explain_reading);
  const auto add_text = [&command](const char* flag, auto& into,
                                   const char* value, const char* about) {
    return command.add_option(flag, into, about)
        ->option_text(value)
        ->check(check_text);
  };
  command
      .add_option("name", wanted.data_id,
                  "The data ID, the Apollo namespace, or Conflux's "
                  "APP/ENV/NAME")
      ->required();
  auto* group = add_text("-g,--group,--cluster", wanted.group, "NAME",
                         "The Nacos group or the Apollo cluster (default: "
                         "DEFAULT_GROUP or default)");
  auto* apollo = add_text("--apollo", wanted.apollo_app, "ENV/APP",
                          "An Apollo application in one environment");
  add_text("--tenant", wanted.tenant, "NAME", "A Conflux tenant")
      ->excludes(apollo, group);
  add_text("--ip", wanted.client_ip, "IP",
           "The client's address (default for Nacos: every listener)");
  add_text("--tag", wanted.client_tag, "TAG",
           "The Nacos tag that it asks for, or its Apollo label");
  add_text("--label", wanted.client_labels, "NAME=VALUE",
           "One of its labels; zone is also its Apollo data center")
      ->allow_extra_args(false);
  auto* user = add_text("--as-user", wanted.client_user, "NAME",
                        "Also check the permissions of this account");
  command
      .add_flag("--anonymous", wanted.is_anonymous,
                "Also check the permissions of a client without credentials")
      ->excludes(user);
  add_output_option(command, wanted.format);
}

void add_writing(config_commands& to) {
  auto& wanted = to.group.options();
  auto& put = to.add_for_one(
      "put", "Create or update a config, keeping metadata that is not given",
      &put_config);
  put.add_option("-f,--file", wanted.file,
                 "File with the content (default: standard input)");
  put.add_option("--type", wanted.type,
                 "Format of the content (default for a new config: from its "
                 "file extension)")
      ->check(CLI::IsMember(
          {"text", "json", "yaml", "xml", "toml", "properties", "html"}));
  put.add_option("--description", wanted.description,
                 "Description of the config");
  put.add_option("--app", wanted.app_name,
                 "Application that the config belongs to");
  put.add_option("--tags", wanted.tags, "Comma-separated tags");
  put.add_option("--if-md5", wanted.cas_md5,
                 "Publish only if the current content has this MD5");
  to.add_for_one("remove", "Delete a config, keeping its history",
                 &remove_config);
  auto& rollback = to.add_for_one(
      "rollback", "Publish an earlier version again", &roll_back);
  auto* to_version = add_published_version(
      rollback, wanted, "--to-version",
      "Go back to this version of 'config history'; the same as --as-of");
  add_version_options(rollback, wanted, "Publish");
  to_version->excludes("--as-of", "--version");
  rollback.parse_complete_callback([&rollback] {
    if (rollback.count("--help") + rollback.count("--as-of")
            + rollback.count("--version") + rollback.count("--to-version")
        == 0)
      throw CLI::RequiredError("--to-version, --as-of or --version");
  });
  auto& load =
      to.add("import", "Import configs from a ZIP file", &import_configs);
  load.add_option("file", wanted.file, "ZIP file; - is standard input")
      ->required();
  load.add_option("--policy", wanted.policy,
                  "What to do if a config already exists (default: abort)")
      ->check(CLI::IsMember({"abort", "skip", "overwrite"}, CLI::ignore_case));
  add_output_option(load, wanted.format);
  for (auto* command : {&put, &load})
    command->add_flag("--validate", wanted.validates,
                      "Reject content with syntax errors");
}

} // namespace

void add_config(CLI::App& app, action& chosen) {
  config_commands commands{
      {app, chosen, "config", "Read, publish, compare and roll back configs"}};
  commands.group.parent().add_option("-n,--namespace",
                                     commands.group.options().space,
                                     "Namespace ID (default: public)");
  add_reading(commands);
  add_explain(commands);
  add_writing(commands);
}

} // namespace muster::ctl
