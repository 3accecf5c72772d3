#include "actors/core/consul_acl/builtin.hpp"

#include <algorithm>
#include <array>

#include "actors/core/model/consul/builtin.hpp"

namespace muster::consul::acl {

namespace {

constexpr std::array<builtin_policy, 2> builtin_table{
    {{model::consul::management_policy.id,
      model::consul::management_policy.name,
      "A built-in policy that grants read and write access to all Consul "
      "features",
      level::write},
     {model::consul::read_only_policy.id, model::consul::read_only_policy.name,
      "A built-in policy that grants read-only access to all Consul features",
      level::read}}};

/// The kinds in the order in which clients see them.
constexpr std::array everything{kind::acl,       kind::agent,   kind::event,
                                kind::key,       kind::keyring, kind::node,
                                kind::operator_, kind::mesh,    kind::peering,
                                kind::query,     kind::service, kind::session};

constexpr template_rule named(kind of, level allows,
                              std::string_view ending = {}) {
  return {of, true, allows, ending};
}
constexpr template_rule every(kind of, level allows) {
  return {of, false, allows};
}

constexpr std::array service_rules{
    named(kind::service, level::write),
    named(kind::service, level::write, "-sidecar-proxy"),
    every(kind::service, level::read), every(kind::node, level::read)};
constexpr std::array node_rules{named(kind::node, level::write),
                                every(kind::service, level::read)};
constexpr std::array dns_rules{every(kind::node, level::read),
                               every(kind::service, level::read),
                               every(kind::query, level::read)};
constexpr std::array nomad_server_rules{
    every(kind::acl, level::write), every(kind::agent, level::read),
    every(kind::node, level::read), every(kind::service, level::write)};
constexpr std::array nomad_client_rules{
    every(kind::agent, level::read), every(kind::node, level::read),
    every(kind::service, level::write), every(kind::key, level::read)};
constexpr std::array gateway_rules{
    every(kind::mesh, level::read), every(kind::node, level::read),
    every(kind::service, level::read), named(kind::service, level::write)};

constexpr std::array<policy_template, 6> templates{
    {{"builtin/service",
      "Registers a service and its sidecar proxy, and finds other services.",
      service_rules},
     {"builtin/node", "Registers a node, and finds the services on it.",
      node_rules},
     {"builtin/dns",
      "Answers DNS queries for nodes, services and prepared "
      "queries.",
      dns_rules},
     {"builtin/nomad-server",
      "Gives the permissions that a Nomad server needs.", nomad_server_rules},
     {"builtin/nomad-client",
      "Gives the permissions that a Nomad client needs.", nomad_client_rules},
     {"builtin/api-gateway",
      "Gives the permissions that the named API gateway needs.",
      gateway_rules}}};

std::vector<rule> consul_rules(level allows) {
  std::vector<rule> out;
  out.reserve(everything.size() + 1);
  for (const auto each : everything)
    out.push_back({.of = each,
                   .is_prefix = has_names(each),
                   .allows = allows,
                   .intentions = each == kind::service ? allows : level::none});
  return out;
}

} // namespace

std::span<const builtin_policy> builtin_policies() noexcept {
  return builtin_table;
}

std::vector<rule> rules_of(const builtin_policy& policy) {
  auto out = consul_rules(policy.allows);
  if (policy.allows == level::write)
    out.push_back({.of = kind::key,
                   .is_prefix = true,
                   .name = std::string(configs),
                   .allows = level::write});
  return out;
}

std::string shown_rules(const builtin_policy& policy) {
  return to_text(consul_rules(policy.allows));
}

bool policy_template::takes_name() const noexcept {
  return std::ranges::any_of(rules, &template_rule::takes_name);
}

std::string_view policy_template::schema() const noexcept {
  return takes_name() ? R"({"type":"object","properties":{"name":)"
                        R"({"type":"string","minLength":1}},)"
                        R"("required":["name"]})"
                      : std::string_view{};
}

std::span<const policy_template> policy_templates() noexcept {
  return templates;
}

const policy_template* find_template(std::string_view name) noexcept {
  const auto* const found =
      std::ranges::find(templates, name, &policy_template::name);
  return found == templates.end() ? nullptr : found;
}

std::vector<rule> fill_in(const policy_template& policy,
                          std::string_view name) {
  std::vector<rule> out;
  out.reserve(policy.rules.size());
  for (const auto& each : policy.rules)
    out.push_back({.of = each.of,
                   .is_prefix = !each.takes_name && has_names(each.of),
                   .name = std::string(each.takes_name ? name : "")
                           + std::string(each.ending),
                   .allows = each.allows});
  return out;
}

} // namespace muster::consul::acl
