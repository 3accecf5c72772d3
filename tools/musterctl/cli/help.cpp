#include "tools/musterctl/cli/help.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>

#include "actors/core/base/ascii.hpp"
#include "tools/musterctl/cli/arguments.hpp"
#include "tools/musterctl/cli/options.hpp"

namespace muster::ctl {

namespace {
namespace help_page {

constexpr std::size_t page_width = 100;
constexpr std::size_t text_column = 30;

struct command_group {
  const char* title;
  std::vector<std::string> names;
};

std::vector<command_group> command_groups() {
  return {
      {"Cluster",
       {"status", "health", "debug", "member", "host", "agent", "federation",
        "tls", "xds", "k8s", "operator"}},
      {"Data", {"config", "service", "instance", "namespace", "kv", "apply"}},
      {"Safe changes", {"policy", "change", "webhook"}},
      {"Access control",
       {"context", "login", "logout", "whoami", "user", "administrator", "role",
        "permission"}},
      {"Backup and migration",
       {"backup", "backup-key", "verify", "restore", "resume", "migrate",
        "bridge", "database"}},
      {"Conflux", {"conflux", "release", "admin", "auth"}}};
}

/// Each is shown on the pages of the commands that it starts with.
constexpr auto examples = std::to_array<std::string_view>({
    "status --node 10.0.0.1,10.0.0.2,10.0.0.3",
    "health",
    "debug",
    "debug incident.zip --duration 30 --node 10.0.0.1,10.0.0.2,10.0.0.3",
    "member list --output json",
    "member add 10.0.0.4:8848 --wait",
    "member drain 10.0.0.2:8848 --wait",
    "member remove 10.0.0.2:8848 --wait",
    "host list",
    "host remove web-3",
    "host remove --held",
    "tls init --dir tls --node 10.0.0.1,10.0.0.2,10.0.0.3",
    "xds bootstrap envoy --node 10.0.0.1,10.0.0.2,10.0.0.3",
    "xds status",
    "xds check web.yaml --namespace prod",
    "xds explain http://web/orders --header 'x-user: ann'",
    "operator --image registry.example.com/muster:0.4.0",
    "config list --namespace prod --data-id 'app*'",
    "config get app.yml",
    "config put app.yml --file app.yml --validate",
    "config history app.yml",
    "config diff app.yml --to-namespace prod",
    "config listeners app.yml",
    "config rollback app.yml --to-version 42",
    "config remove app.yml",
    "config watch app.yml --to /etc/app.yml --exec 'systemctl reload app'",
    "config export all.zip",
    "config import all.zip --namespace prod --policy skip",
    "config create db.toml --tenant acme --app shop --env prod -f db.toml",
    "service list --namespace prod",
    "instance list web",
    "instance set web 10.0.0.7:8080 --weight 0.5",
    "instance remove web 10.0.0.7:8080",
    "namespace list",
    "namespace add prod --name Production",
    "namespace remove prod",
    "policy set --namespace prod --schema 'shop/*.yml=shop.json' --dry-run",
    "policy set --apollo PRO/shop --exempt '*.txt'",
    "policy update --namespace prod --approvers release-team",
    "policy update --namespace prod --remove stages --remove 'exempt=*.txt'",
    "policy list",
    "policy show --namespace prod",
    "policy check --namespace prod",
    "policy remove --tenant acme",
    "change create app.yml --namespace prod --file app.yml --note 'Add a pool'",
    "change create application --apollo PRO/shop --wait",
    "change list --namespace prod",
    "change show 3-1798900000",
    "change approve 3-1798900000",
    "change reject 3-1798900000 --note 'The pool is too small'",
    "change cancel 3-1798900000",
    "change revert 3-1798900000",
    "change wait 3-1798900000 --timeout 3600",
    "webhook add ops --format slack --url-file hook.txt --events 'change.*'",
    "webhook list",
    "webhook test ops",
    "webhook remove ops",
    "kv put shop/color blue",
    "kv get shop/color",
    "kv list shop/",
    "kv remove shop/ --recurse",
    "context add prod --node 10.0.0.1,10.0.0.2,10.0.0.3 --ca ca.crt --use",
    "context use staging",
    "context list",
    "whoami",
    "login --user ann --node https://10.0.0.1:8848 --ca ca.crt",
    "user add --first-admin",
    "user add shop",
    "user password shop --generate",
    "administrator add ann",
    "role add shop-app --user shop",
    "role remove shop-app --all",
    "permission add --role shop-app --resource 'public:*:*' --action rw",
    "backup monday.archive",
    "backup-key backup.key",
    "verify monday.archive",
    "verify monday.archive --key-file backup.key",
    "restore monday.archive --data /var/lib/muster",
    "resume",
    "resume sql-mirror kafka",
    "migrate --from mysql://db1/nacos --from-user nacos --dry-run",
    "migrate --from mysql://db1/ApolloConfigDB --from-user apollo --env DEV",
    "bridge add old --nacos http://nacos1:8848 --from-user nacos --dry-run",
    "bridge add old --consul http://consul1:8500 --from-secret-file token",
    "bridge update old http://nacos2:8848 --from-user nacos",
    "bridge status old --services",
    "bridge cutover old dev test",
    "bridge cutover old dev --undo",
    "bridge remove old",
    "database verify",
    "database verify --repair",
    "database claim",
    "release apply db.toml --tenant acme --app shop --env prod --version 2",
    "apply -f configs --prune --dry-run",
    "apply --nacos -f configs --prune",
    "admin tenant create acme --quotas max_configs=1000",
    "admin role grant developer --user ann --tenant acme",
    "conflux config get db.toml --tenant acme --app shop --env prod",
    "conflux apply -f configs --dry-run",
    "api GET /muster/v1/cluster/status",
});

constexpr const char* root_footer = R"(
Examples:
  musterctl status
  musterctl --node 10.0.0.1,10.0.0.2 member list --output json
  musterctl config put app.yml --file app.yml

Run 'musterctl COMMAND --help' for details. The exit code is 0 on success, 1 if the command failed,
and 2 for an invalid command line.
)";

/// One entry of a list: the term, and its text wrapped in a second column.
std::string entry(const std::string& term, const std::string& text) {
  std::string out;
  auto line = "  " + term;
  if (line.size() + 2 > text_column)
    out = std::exchange(line, {}) + '\n';
  line.resize(text_column - 1, ' ');
  std::istringstream words(text);
  for (std::string word; words >> word;) {
    if (line.size() + 1 + word.size() > page_width)
      out += std::exchange(line, std::string(text_column - 1, ' ')) + '\n';
    line += ' ';
    line += word;
  }
  return out + line + '\n';
}

std::string section(const std::string& title, const std::string& entries) {
  return entries.empty() ? "" : '\n' + title + ":\n" + entries;
}

/// The allowed values, or a placeholder that is derived from the name.
std::string value_name(const CLI::Option& option) {
  static const std::map<std::string, std::string> by_option{
      {"ca", "FILE"},         {"from-ca", "FILE"},      {"body-file", "FILE"},
      {"token-file", "FILE"}, {"schema", "FILE"},       {"timeout", "SECONDS"},
      {"from", "URL"},        {"portal", "URL"},        {"server", "URL"},
      {"if-md5", "MD5"},      {"apollo-port", "PORT"},  {"consul-port", "PORT"},
      {"from-user", "USER"},  {"portal-user", "USER"},  {"namespace", "ID"},
      {"to-namespace", "ID"}, {"to-version", "VERSION"}};
  if (!option.get_option_text().empty())
    return option.get_option_text();
  const auto type = option.get_type_name();
  if (const auto open = type.find('{'); open != std::string::npos) {
    auto values = type.substr(open + 1, type.find('}') - open - 1);
    std::ranges::replace(values, ',', '|');
    return values;
  }
  const auto& name = option.get_single_name();
  if (const auto found = by_option.find(name); found != by_option.end())
    return found->second;
  return ascii::upper(name);
}

std::string option_entry(const CLI::Option& option) {
  std::string term;
  for (const auto& name : option.get_snames())
    term.append(term.empty() ? "-" : ", -").append(name);
  for (const auto& name : option.get_lnames())
    term.append(term.empty() ? "--" : ", --").append(name);
  if (option.get_items_expected_min() > 0)
    term += ' ' + value_name(option);
  return entry(term, option.get_description()
                         + (option.get_required() ? " (required)" : ""));
}

/// Includes those of the parent commands, which apply here too.
std::string option_sections(const CLI::App& command) {
  std::string own;
  std::string global;
  std::set<std::string> seen;
  const bool is_root = command.get_parent() == nullptr;
  for (const auto* at = &command;
       at != nullptr && (is_root || at->get_parent() != nullptr);
       at = at->get_parent())
    for (const auto* option : at->get_options())
      if (!option->get_positional() && seen.insert(option->get_name()).second)
        (option->get_group() == global_options ? global : own) +=
            option_entry(*option);
  return section("Options", own) + section(global_options, global);
}

std::string command_sections(const CLI::App& command) {
  auto rest = subcommands_of(command);
  const auto command_entry = [](const CLI::App* each) {
    return entry(each->get_display_name(true), each->get_description());
  };
  std::string out;
  if (command.get_parent() == nullptr)
    for (const auto& group : command_groups()) {
      std::string entries;
      for (const auto& name : group.names) {
        const auto* each = command.get_subcommand(name);
        entries += command_entry(each);
        std::erase(rest, each);
      }
      out += section(group.title, entries);
    }
  std::string entries;
  for (const auto* each : rest)
    entries += command_entry(each);
  return out + section(out.empty() ? "Commands" : "Other", entries);
}

std::string example_section(const CLI::App& command) {
  if (command.get_parent() == nullptr)
    return root_footer;
  const auto start = full_name(command) + ' ';
  std::string entries;
  for (const auto each : examples)
    if (const auto line = "musterctl " + std::string(each);
        (line + ' ').starts_with(start))
      entries.append("  ").append(line).append("\n");
  return section("Examples", entries);
}

std::string render(const CLI::App& command) {
  auto usage = "Usage: " + full_name(command);
  if (!subcommands_of(command).empty())
    usage +=
        command.get_require_subcommand_min() > 0 ? " COMMAND" : " [COMMAND]";
  std::string arguments;
  for (const auto* option : command.get_options())
    if (option->get_positional()) {
      const auto name = value_name(*option);
      usage += option->get_required() ? ' ' + name : " [" + name + ']';
      arguments += entry(name, option->get_description());
    }
  return command.get_description() + "\n\n" + usage + " [OPTIONS]\n"
         + section("Arguments", arguments) + command_sections(command)
         + option_sections(command) + example_section(command);
}

} // namespace help_page
} // namespace

void set_help_layout(CLI::App& root) {
  root.set_help_flag("-h,--help", "Show this help");
  root.formatter_fn(
      [](const CLI::App* command, const std::string&, CLI::AppFormatMode) {
        return help_page::render(*command);
      });
}

} // namespace muster::ctl
