#include "tools/musterctl/nacos/explain.hpp"

#include <utility>

#include <boost/json/value.hpp>

#include "actors/core/base/join.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/cluster/members.hpp"
#include "actors/core/rollout/plan.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/client/admin_api.hpp"
#include "tools/musterctl/conflux/documents.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl {

namespace {
namespace explanations {

using boost::json::value;

constexpr std::size_t response_bytes_max = std::size_t{64} << 20U;

result<value> ask(const node_client& node, const char* subject,
                  parameters query) {
  return call_admin_api(
      node,
      {.path = std::string("/muster/v1/explain/") + subject,
       .query = std::move(query),
       .response_bytes_max = response_bytes_max},
      node.name() + " cannot explain; is this the main port of a current node?",
      errc::invalid_argument);
}

bool is_for_people(const std::string& format) {
  return format.empty() || format == "table";
}

std::string line(const std::string& label, const std::string& text) {
  return text.empty() ? "" : label + printable(text) + '\n';
}

std::string state_of(const value& client) {
  if (!flag_at(client, "isListening"))
    return "";
  return text_at(client, "heldVersion") == text_at(client, "version")
             ? "listening"
             : "listening, outdated";
}

/// The response uses Nacos' terms for all APIs.
std::string_view part_named(std::string_view difference, std::string_view api) {
  if (difference == "group" && api != "nacos")
    return api == "apollo" ? "cluster" : "application";
  if (difference == "namespace" && api != "nacos")
    return api == "apollo" ? "application" : "tenant";
  return difference;
}

std::string near_config(const value& match) {
  const auto difference = text_at(match, "differsIn");
  if (difference == "namespaceName")
    return "the namespace with that name has the ID "
           + string_at(match, "scope") + ", which clients must use";
  const auto part = part_named(difference, text_at(match, "api"));
  return string_at(match, "config") + " in " + string_at(match, "scope")
         + " differs in its " + std::string(part);
}

std::string config_text(const value& found) {
  text_table clients{{"client", "gets", "version", "state", "reason"}, {}};
  std::string missing;
  for (const auto& client : items_at(found, "clients")) {
    const auto ip = string_at(client, "ip");
    clients.rows.push_back({ip.empty() ? "(any)" : ip,
                            string_at(client, "gets"),
                            string_at(client, "version"), state_of(client),
                            string_at(client, "reason")});
    missing = string_at(client, "missingPermission");
  }
  auto out = as_table(clients) + line("Missing permission: ", missing);
  if (const auto more =
          number_at(found, "clientCount") - std::ssize(clients.rows))
    out += "and " + std::to_string(more) + " more; select one with --ip\n";
  if (const auto& rollout = value_at(found, "rollout"); !rollout.is_null())
    out += line("Rollout: ", "the change " + string_at(rollout, "change")
                                 + " is " + string_at(rollout, "state")
                                 + " in stage " + stringify(rollout, "stage")
                                 + " of " + stringify(rollout, "stages"));
  for (const auto& match : items_at(found, "nearMatches"))
    out += line("Near match: ", near_config(match));
  return out;
}

std::string standing_text(const value& list) {
  if (list.is_null())
    return "";
  if (!flag_at(list, "isListed"))
    return "not listed";
  return flag_at(list, "takesTraffic") ? "listed, and takes traffic"
                                       : "listed, but takes no traffic";
}

std::string probe_text(const value& probe) {
  const auto& last = value_at(probe, "last");
  if (probe.is_null() || text_at(probe, "checker") == "NONE")
    return "";
  auto out = string_at(probe, "checker");
  if (last.is_null())
    return out + ", which has no result yet";
  out += " on port " + stringify(last, "port")
         + (flag_at(last, "passed") ? " passed"
                                    : " failed: " + string_at(last, "cause"));
  if (const auto member = string_at(last, "probedBy"); !member.empty())
    out += "; probed by " + member;
  if (const auto others = strings_at(last, "confirmedBy"); !others.empty())
    out += ", confirmed by " + join(others, " and ");
  return out;
}

std::string override_text(const value& laid) {
  if (laid.is_null())
    return "";
  std::string out;
  if (const auto& weight = value_at(laid, "weight"); weight.is_number())
    out += "weight=" + rollout::number_text(weight.to_number<double>()) + ' ';
  if (!value_at(laid, "enabled").is_null())
    out += "enabled=" + stringify(laid, "enabled") + ' ';
  return out + (flag_at(laid, "hasMetadata") ? "metadata " : "")
         + "(lapses once the instance has been away for "
         + stringify(laid, "lapsesAfterSecondsAway") + " s)";
}

std::string address_of(const value& instance) {
  return cluster::address_text(
      text_at(instance, "ip"),
      static_cast<std::uint32_t>(number_at(instance, "port")));
}

std::string instance_text(const value& instance) {
  const auto member = string_at(instance, "member");
  auto out = line("Instance: ", address_of(instance))
             + line("Cluster:  ", string_at(instance, "cluster"))
             + line("Source:   ", string_at(instance, "source") + " ("
                                      + string_at(instance, "registrant") + ')'
                                      + (member.empty() ? "" : " on " + member))
             + line("Nacos:    ", standing_text(value_at(instance, "nacos")))
             + line("Consul:   ", standing_text(value_at(instance, "consul")));
  for (const auto& finding : items_at(instance, "findings"))
    out += line("Because:  ", string_at(finding, "text"));
  for (const auto& check : items_at(instance, "checks")) {
    out += line("Check:    ",
                string_at(check, "id") + " is " + string_at(check, "status"));
    for (const auto part : split_trimmed(text_at(check, "output"), "\r\n"))
      out += line("          ", std::string(part));
  }
  return out + line("Check:    ", probe_text(value_at(instance, "probe")))
         + line("Override: ", override_text(value_at(instance, "override")));
}

std::string instances_text(const value& found) {
  if (const auto& all = items_at(found, "instances"); !all.empty())
    return join(all, "\n", instance_text);
  std::string out = flag_at(found, "hasService")
                        ? "The service has no instance at this address.\n"
                        : "The service has no instances.\n";
  out += line("Override: ", override_text(value_at(found, "override")));
  for (const auto& match : items_at(found, "nearMatches"))
    out += line("Near match: ", address_of(match) + " of "
                                    + string_at(match, "namespace") + '/'
                                    + string_at(match, "group") + '/'
                                    + string_at(match, "service"));
  return out;
}

} // namespace explanations
} // namespace

result<std::string> explain_config(const node_client& node, parameters query,
                                   const std::string& format) {
  const auto found = explanations::ask(node, "config", std::move(query));
  MUSTER_TRY(found);
  return explanations::is_for_people(format)
             ? explanations::config_text(*found)
             : conflux::shown_as(format, *found, {});
}

result<std::string> explain_instance(const node_client& node, parameters query,
                                     const std::string& format) {
  const auto found = explanations::ask(node, "instance", std::move(query));
  MUSTER_TRY(found);
  return explanations::is_for_people(format)
             ? explanations::instances_text(*found)
             : conflux::shown_as(format, *found, {});
}

} // namespace muster::ctl
