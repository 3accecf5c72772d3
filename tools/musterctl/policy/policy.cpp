// musterctl policy
#include <string>

#include <CLI/CLI.hpp>

#include "actors/core/base/utf8.hpp"
#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/policy/policy_requests.hpp"

namespace muster::ctl {

namespace {
namespace policy_commands {

using policy_requests::policy_options;
using policy_group = command_group<policy_options>;

/// An unset shell variable must not select another scope or drop a rule.
std::string check_text(const std::string& text) {
  if (text.empty())
    return "must not be empty";
  return is_utf8(text) ? "" : "must be UTF-8";
}

std::string check_rule(const std::string& text) {
  const auto mark = text.find('=');
  if (mark == std::string::npos || mark + 1 == text.size())
    return "needs a pattern, = and a value, as in '*.yml=VALUE'";
  return check_text(text.substr(0, mark));
}

void require_scope(policy_options& wanted) {
  if (wanted.api.empty())
    throw CLI::ValidationError(
        "name the policy with --namespace, --apollo or --tenant");
}

CLI::App& declare(const policy_group& commands, const char* name,
                  const char* about, decltype(&policy_requests::set) send) {
  auto& wanted = commands.options();
  auto& command = *commands.add(name, about, send, &require_scope);
  const auto scope = [&](const char* flag, const char* api, const char* value,
                         const char* text) {
    return command.add_option(flag, wanted.scope, text)
        ->option_text(value)
        ->check(check_text)
        ->each([&wanted, flag, api](const std::string&) {
          wanted.scope_flag = flag;
          wanted.api = api;
        });
  };
  auto* of_nacos = scope("--namespace", "nacos", "ID", "A Nacos namespace");
  auto* of_apollo = scope("--apollo", "apollo", "ENV/APP",
                          "An Apollo application in one environment")
                        ->excludes(of_nacos);
  scope("--tenant", "conflux", "NAME", "A Conflux tenant")
      ->excludes(of_nacos, of_apollo);
  return command;
}

void declare_set(const policy_group& commands) {
  auto& wanted = commands.options();
  auto& command = declare(commands, "set",
                          "Create a policy, or replace it with these rules",
                          &policy_requests::set);
  command
      .add_option("--schema", wanted.schemas,
                  "Matching configs must satisfy this JSON Schema; can be "
                  "repeated")
      ->option_text("PATTERN=FILE")
      ->allow_extra_args(false)
      ->check(check_rule);
  command
      .add_option("--format", wanted.formats,
                  "Matching configs are json, yaml, toml, xml, ini, properties "
                  "or text, whatever their name and type; can be repeated")
      ->option_text("PATTERN=FORMAT")
      ->allow_extra_args(false)
      ->check(check_rule);
  command
      .add_option("--exempt", wanted.exemptions,
                  "Do not check matching configs; can be repeated")
      ->option_text("PATTERN")
      ->allow_extra_args(false)
      ->check(check_text);
  command
      .add_option("--trust", wanted.trusted_sources,
                  "Accept valid copies from apollo, conflux or kubernetes, or "
                  "with --apollo, links from nacos")
      ->option_text("SOURCE,...")
      ->delimiter(',')
      ->transform(CLI::IsMember({"apollo", "conflux", "kubernetes", "nacos"},
                                CLI::ignore_case));
  command.add_flag("--dry-run", wanted.is_dry_run,
                   "Only list the existing configs that break these rules");
}

} // namespace policy_commands
} // namespace

void add_policy(CLI::App& app, action& chosen) {
  using namespace policy_commands;
  const policy_group commands(app, chosen, "policy",
                              "Refuse invalid configs, through every API");
  auto& wanted = commands.options();
  declare_set(commands);
  add_output_option(
      *commands.add("list", "List the policies", &policy_requests::list),
      wanted.format);
  add_output_option(declare(commands, "show", "Show a policy's rules",
                            &policy_requests::show),
                    wanted.format);
  declare(commands, "check",
          "List the configs that break a policy, or that it holds back",
          &policy_requests::check);
  declare(commands, "remove", "Remove a policy", &policy_requests::remove);
}

} // namespace muster::ctl
