#include "tools/musterctl/policy/rollout_options.hpp"

#include <cstdint>
#include <utility>

#include <CLI/CLI.hpp>
#include <boost/json/serialize.hpp>
#include <google/protobuf/util/json_util.h>

#include "actors/core/base/join.hpp"
#include "actors/core/rollout/plan.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/io/diagnostics.hpp"
#include "tools/musterctl/policy/scope_options.hpp"

namespace muster::ctl {

namespace {
namespace rollout_flags {

using boost::json::value;
using pb::rollouts::Plan;

std::string check_stages(const std::string& text) {
  Plan plan;
  const auto parsed = rollout::parse_stages(text, plan);
  return parsed ? "" : parsed.error().message;
}

Plan plan_of(const rollout_options& wanted) {
  Plan out;
  if (!wanted.stages.empty())
    std::ignore = rollout::parse_stages(wanted.stages, out);
  for (std::size_t at = 0; at < wanted.queries.size(); ++at) {
    auto& check = *out.add_checks();
    check.set_query(wanted.queries[at]);
    check.set_max(wanted.limits.at(at));
  }
  out.mutable_services()->Add(wanted.services.begin(), wanted.services.end());
  out.set_timed_only(wanted.is_timed_only);
  return out;
}

std::string seconds_at(const value& object, const char* name) {
  return rollout::duration_text(
      static_cast<std::uint64_t>(number_at(object, name)));
}

/// A dry run has a range instead of the number.
std::string reach_of(const value& stage) {
  if (value_at(stage, "of").is_null())
    return "";
  const auto most = stringify(stage, "selectedAtMost");
  const auto selected = stringify(stage, "selected");
  return selected + (most.empty() || most == selected ? "" : " to " + most)
         + " of " + stringify(stage, "of");
}

std::string stage_state(const value& change, std::int64_t number) {
  const auto current = number_at(change, "stage");
  const auto state = string_at(change, "state");
  if (number > current)
    return "";
  if (number < current || state == "COMPLETED")
    return "passed";
  const auto& evidence = value_at(value_at(change, "rollout"), "evidence");
  return state + ", baked " + seconds_at(evidence, "bakedSeconds");
}

/// One healthy service would only repeat the totals.
std::string services_text(const value& evidence) {
  text_table services{{"kind", "name", "selected", "others", "left", "state"},
                      {}};
  bool is_concerned = false;
  for (const auto& service : items_at(evidence, "services")) {
    const auto healthy = [&service](const char* all, const char* bad) {
      return std::to_string(number_at(service, all) - number_at(service, bad))
             + " of " + stringify(service, all) + " healthy";
    };
    const auto name = string_at(service, "name");
    is_concerned = is_concerned || flag_at(service, "isConcerned");
    services.rows.push_back(
        {flag_at(service, "isProgram") ? "program" : "service",
         name.empty() ? "(unnamed)" : name, healthy("selected", "selectedBad"),
         healthy("control", "controlBad"), stringify(service, "left"),
         flag_at(service, "isConcerned") ? "CONCERNED"
         : flag_at(service, "isTested")  ? "tested"
                                         : "untested"});
  }
  if (services.rows.size() < 2 && !is_concerned)
    return {};
  const auto more =
      number_at(evidence, "serviceCount") - std::ssize(services.rows);
  return '\n' + as_table(services)
         + (more > 0 ? "and " + std::to_string(more) + " more\n" : "");
}

std::string evidence_text(const value& change) {
  const auto& plan = value_at(change, "rollout");
  const auto& seen = value_at(plan, "evidence");
  std::string out;
  const auto add = [&out](const char* label, const std::string& text) {
    if (!text.empty())
      out += label + printable(text) + '\n';
  };
  const auto share = [&seen](const char* part, const char* all) {
    return stringify(seen, part) + " of " + stringify(seen, all);
  };
  add("Services: ", join(strings_at(plan, "services"), ", "));
  if (flag_at(plan, "timedOnly"))
    out += "Timed only: it goes on without clients or instances.\n";
  if (number_at(seen, "roster") != 0)
    add("Fetched by: ", share("fetched", "roster") + " selected clients");
  if (number_at(seen, "selected") + number_at(seen, "control") != 0)
    add("Unhealthy: ", share("selectedBad", "selected") + " selected, "
                           + share("controlBad", "control") + " others");
  add("Unhealthy selected: ", join(strings_at(seen, "badClients"), ", "));
  add("Left with the change: ",
      join(strings_at(seen, "departedClients"), ", "));
  for (const auto& check : items_at(plan, "checks")) {
    const auto result = string_at(check, "result");
    add("Query: ",
        string_at(check, "query") + " (at most "
            + rollout::number_text(value_at(check, "max").to_number<double>())
            + (result.empty() ? ")" : "): ") + result);
  }
  if (text_at(change, "state") == "RUNNING")
    add("Waiting: ", string_at(seen, "waitsFor"));
  return out + services_text(seen);
}

} // namespace rollout_flags
} // namespace

void add_rollout_options(CLI::App& command, rollout_options& wanted) {
  command
      .add_option(
          "--stages", wanted.stages,
          "Roll out in these stages, such as 10%:5m,zone=a:10m,100%:15m")
      ->option_text("CLIENTS:BAKE,...")
      ->check(rollout_flags::check_stages);
  command
      .add_option(
          "--query", wanted.queries,
          "Roll back if this Prometheus query exceeds its --max; can be "
          "repeated")
      ->option_text("PROMQL")
      ->allow_extra_args(false)
      ->check(check_text);
  command.add_option("--max", wanted.limits, "The limit of a --query")
      ->option_text("NUMBER")
      ->allow_extra_args(false);
  command
      .add_option("--service", wanted.services,
                  "Judge the clients by this service (default: all that they "
                  "have); can be repeated")
      ->option_text("NAMESPACE/GROUP/NAME")
      ->allow_extra_args(false)
      ->check(check_text);
  command.add_flag("--timed-only", wanted.is_timed_only,
                   "Go on even without clients or their instances");
}

void check_rollout_options(const rollout_options& wanted) {
  if (wanted.queries.size() != wanted.limits.size())
    throw CLI::ValidationError("each --query needs one --max");
  if (const auto valid = rollout::check_plan(rollout_flags::plan_of(wanted));
      !valid)
    throw CLI::ValidationError(valid.error().message);
}

boost::json::value plan_from(const rollout_options& wanted) {
  const auto plan = rollout_flags::plan_of(wanted);
  std::string text;
  if (plan.ByteSizeLong() != 0)
    std::ignore = google::protobuf::util::MessageToJsonString(plan, &text);
  return parse_or_null(text);
}

std::vector<std::pair<std::string, std::string>>
flags_of_plan(const boost::json::value& plan) {
  rollout_flags::Plan parsed;
  std::vector<std::pair<std::string, std::string>> out;
  if (plan.is_null()
      || !google::protobuf::util::JsonStringToMessage(
              boost::json::serialize(plan), &parsed)
              .ok())
    return out;
  out.emplace_back("stages", rollout::stages_text(parsed));
  for (const auto& check : parsed.checks())
    out.emplace_back("query", check.query() + " --max "
                                  + rollout::number_text(check.max()));
  for (const auto& service : parsed.services())
    out.emplace_back("service", service);
  if (parsed.timed_only())
    out.emplace_back("timed-only", "");
  return out;
}

std::string rollout_text(const boost::json::value& change) {
  using namespace rollout_flags;
  text_table stages{{"stage", "clients", "bake", "reached", "state"}, {}};
  for (const auto& stage : items_at(value_at(change, "rollout"), "stages")) {
    const auto number = std::ssize(stages.rows) + 1;
    stages.rows.push_back({std::to_string(number), string_at(stage, "clients"),
                           seconds_at(stage, "bakeSeconds"), reach_of(stage),
                           stage_state(change, number)});
  }
  return stages.rows.empty() ? ""
                             : as_table(stages) + evidence_text(change) + '\n';
}

} // namespace muster::ctl
