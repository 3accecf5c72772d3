// musterctl config …
#include <memory>

#include <CLI/CLI.hpp>

#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/commands.hpp"
#include "tools/musterctl/nacos/config_client.hpp"

namespace muster::ctl {

namespace {

/// Declares commands that all fill one request.
struct config_commands {
  CLI::App& parent;
  action& chosen;
  std::shared_ptr<config_request> wanted = std::make_shared<config_request>();

  CLI::App& add(const char* name, const char* about, config_command* does) {
    const action work = [does, given = wanted]() -> result<std::string> {
      const auto node = node_client::of_user(given->at);
      if (!node)
        return std::unexpected(node.error());
      return does(*node, *given);
    };
    return *parent.add_subcommand(name, about)->callback([work, &to = chosen] {
      to = work;
    });
  }

  CLI::App& add_for_one(const char* name, const char* about,
                        config_command* does) {
    auto& command = add(name, about, does);
    command.add_option("data-id", wanted->data_id, "The config")->required();
    command.add_option("-g,--group", wanted->group,
                       "Its group (DEFAULT_GROUP)");
    return command;
  }

  CLI::App& add_for_many(const char* name, const char* about,
                         config_command* does) {
    auto& command = add(name, about, does);
    command.add_option("-g,--group", wanted->group,
                       "Only of these groups; * stands for any characters");
    command.add_option("--data-id", wanted->data_id,
                       "Only of these names, likewise");
    command.add_option("--app", wanted->app_name, "Only of this application");
    command.add_option("--tags", wanted->tags, "Only with one of TAG,TAG");
    return command;
  }
};

void add_reading(config_commands& to) {
  auto& wanted = *to.wanted;
  add_output_option(to.add_for_many("list", "Shows configs", &list_configs),
                    wanted.format);
  auto& get = to.add_for_one(
      "get", "Prints the content; with --output, its metadata too",
      &get_config);
  get.add_option("--version", wanted.version, "As it was in this version");
  get.add_option_function<std::string>(
         "--output",
         [&wanted](const auto& word) {
           wanted.format = word == "raw" ? "" : word;
         },
         "raw: only the content; table, json or yaml")
      ->check(CLI::IsMember({"raw", "table", "json", "yaml"}));
  add_output_option(to.add_for_one("history",
                                   "Shows the versions, the newest first",
                                   &list_history),
                    wanted.format);
  auto& diff = to.add_for_one(
      "diff", "Compares it with a file, a version or another namespace's",
      &diff_config);
  diff.add_option("--version", wanted.version,
                  "From this version, not from the present one");
  auto* file = diff.add_option("-f,--file", wanted.file,
                               "To this file; - is standard input");
  diff.add_option("--to-namespace", wanted.other_space,
                  "To the config of the same name there")
      ->excludes(file);
  diff.parse_complete_callback([&wanted, &diff] {
    if (diff.count("--help") == 0 && wanted.version.empty()
        && wanted.file.empty() && wanted.other_space.empty())
      throw CLI::RequiredError("--version, --file or --to-namespace");
  });
  to.add_for_many("export", "Writes configs into a ZIP, as Nacos does",
                  &export_configs)
      .add_option("file", wanted.file, "A new file; - is standard output")
      ->required();
}

void add_writing(config_commands& to) {
  auto& wanted = *to.wanted;
  auto& put = to.add_for_one(
      "put", "Publishes a content; metadata that is not given stays",
      &put_config);
  put.add_option("-f,--file", wanted.file, "The content (standard input)");
  put.add_option("--type", wanted.type,
                 "For a new config its name's ending says it")
      ->check(CLI::IsMember(
          {"text", "json", "yaml", "xml", "toml", "properties", "html"}));
  put.add_option("--description", wanted.description, "What it is for");
  put.add_option("--app", wanted.app_name, "Its application");
  put.add_option("--tags", wanted.tags, "TAG,TAG");
  put.add_option("--if-md5", wanted.cas_md5,
                 "Only if the present content has this MD5");
  to.add_for_one("remove", "Deletes it; its history stays", &remove_config);
  to.add_for_one("rollback", "Publishes an earlier version again", &roll_back)
      .add_option("--version", wanted.version, "As history shows it")
      ->required();
  auto& load =
      to.add("import", "Publishes the configs of a ZIP", &import_configs);
  load.add_option("file", wanted.file, "The archive; - is standard input")
      ->required();
  load.add_option("--policy", wanted.policy,
                  "At a config that is there already (abort)")
      ->check(CLI::IsMember({"abort", "skip", "overwrite"}, CLI::ignore_case));
  add_output_option(load, wanted.format);
  for (auto* command : {&put, &load})
    command->add_flag("--validate", wanted.validates,
                      "Refuses a content that is not what its type says");
}

} // namespace

void add_config(CLI::App& app, action& chosen) {
  auto* config = app.add_subcommand("config", "Configs and their versions");
  config->require_subcommand(1);
  config_commands commands{*config, chosen};
  add_node_options(*config, commands.wanted->at);
  config->add_option("-n,--namespace", commands.wanted->space,
                     "The id of the namespace (public)");
  add_reading(commands);
  add_writing(commands);
}

} // namespace muster::ctl
