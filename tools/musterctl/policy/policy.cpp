// musterctl policy
#include <string>

#include <CLI/CLI.hpp>

#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/policy/policy_requests.hpp"

namespace muster::ctl {

namespace {
namespace policy_commands {

using policy_requests::policy_options;
using policy_group = command_group<policy_options>;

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
  check_rollout_options(wanted.rollout);
}

CLI::App& declare(const policy_group& commands, const char* name,
                  const char* about, decltype(&policy_requests::set) send) {
  auto& command = *commands.add(name, about, send, &require_scope);
  add_scope_options(command, commands.options());
  return command;
}

void add_rule_options(CLI::App& command, policy_options& wanted) {
  command
      .add_option("--schema", wanted.schemas,
                  "Matching configs must satisfy this JSON Schema; can be "
                  "repeated")
      ->option_text("PATTERN=FILE")
      ->allow_extra_args(false)
      ->check(check_rule);
  command
      .add_option("--ref-file", wanted.ref_files,
                  "A file that a schema refers to with $ref; can be repeated")
      ->option_text("FILE")
      ->allow_extra_args(false)
      ->check(check_text)
      ->needs("--schema");
  command.add_flag("--strict", wanted.is_strict,
                   "Also refuse what Spring or Jackson would reject or "
                   "misread, instead of warning");
  command
      .add_option("--format", wanted.formats,
                  "Matching configs are json, yaml, toml, xml, ini, properties "
                  "or text, whatever their name and type; can be repeated")
      ->option_text("PATTERN=FORMAT")
      ->allow_extra_args(false)
      ->check(check_rule);
  command
      .add_option("--exempt", wanted.exemptions,
                  "Matching configs need no check and no approval; can be "
                  "repeated")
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
  command
      .add_option("--approvers", wanted.approvers,
                  "Every change needs the approval of another account with "
                  "this role")
      ->option_text("ROLE")
      ->check(check_text);
  command
      .add_option("--approvals", wanted.approvals,
                  "How many of them must approve (default: 1)")
      ->option_text("COUNT")
      ->check(CLI::Range(1, 10));
  add_rollout_options(command, wanted.rollout);
  command
      .add_option("--mask", wanted.masks,
                  "Hide the values of matching keys, such as '*password*', in "
                  "diffs and the console; can be repeated")
      ->option_text("PATTERN")
      ->allow_extra_args(false)
      ->check(check_text);
  command.add_flag("--dry-run", wanted.is_dry_run,
                   "Only list the existing configs that break these rules");
}

void declare_set(const policy_group& commands) {
  auto& command = declare(
      commands, "set", "Create a policy, or replace all its rules with these",
      &policy_requests::set);
  add_rule_options(command, commands.options());
  command.get_option("--approvals")->needs("--approvers");
}

void require_rule(policy_options& wanted) {
  require_scope(wanted);
  if (wanted.schemas.empty() && wanted.formats.empty()
      && wanted.exemptions.empty() && wanted.trusted_sources.empty()
      && wanted.approvers.empty() && wanted.approvals == 0 && !wanted.is_strict
      && wanted.masks.empty() && wanted.removals.empty()
      && plan_from(wanted.rollout).is_null())
    throw CLI::ValidationError("name a rule to add, change or remove");
}

void declare_update(const policy_group& commands) {
  auto& wanted = commands.options();
  auto& command = *commands.add(
      "update", "Add, change or remove rules, and keep the others",
      &policy_requests::update, &require_rule);
  add_scope_options(command, wanted);
  add_rule_options(command, wanted);
  command
      .add_option(
          "--remove", wanted.removals,
          "Remove this rule, as 'policy show' names it; can be repeated")
      ->option_text("RULE[=PATTERN]")
      ->allow_extra_args(false)
      ->check(check_text);
}

} // namespace policy_commands
} // namespace

void add_policy(CLI::App& app, action& chosen) {
  using namespace policy_commands;
  const policy_group commands(
      app, chosen, "policy",
      "Refuse invalid or unapproved configs, through every API");
  auto& wanted = commands.options();
  declare_set(commands);
  declare_update(commands);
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
