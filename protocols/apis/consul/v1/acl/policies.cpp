// Policies, roles and policy templates.
#include "actors/core/consul_acl/builtin.hpp"
#include "actors/core/consul_acl/refusal.hpp"
#include "protocols/apis/consul/v1/acl/grants.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"

namespace muster::consul::v1 {

namespace {
namespace policy_api {

constexpr acl_resource policies{acl_policies};
constexpr acl_resource roles{acl_roles};
constexpr std::size_t questions_max = 64;

constexpr field policy_fields[] = {{"ID"},
                                   {"Name"},
                                   {"Description"},
                                   {"Rules"},
                                   {"Datacenters", as::texts},
                                   echoed_fields};
constexpr field role_fields[] = {
    {"ID"},
    {"Name"},
    {"Description"},
    {"Policies", as::objects, link_fields},
    {"ServiceIdentities", as::objects, service_identity_fields},
    {"NodeIdentities", as::objects, node_identity_fields},
    {"TemplatedPolicies", as::objects, templated_fields},
    echoed_fields};

reply put_policy(call& c) {
  auto one =
      without_empty(read_body(c, policy_fields, "Policy decoding failed: "));
  const auto id = policies.identify(c, one, "Policy");
  one.insert({{"Description", ""}, {"Rules", ""}});
  auto said = policies.store(c, id, with_hash(one));
  if (const auto rules = acl::read_rules(string_at(one, "Rules")); !rules)
    refuse(500, rules.error().message);
  return said;
}

reply put_role(call& c) {
  auto one = read_body(c, role_fields, "Role decoding failed: ");
  const auto id = roles.identify(c, one, "Role");
  resolve_grants(c, one, "role");
  return roles.store(c, id, with_hash(std::move(one)));
}

template <const acl_resource& Of>
reply by_id(call& c) {
  return Of.show(c, find_acl(c, Of.sort, c.name));
}

template <const acl_resource& Of>
reply by_name(call& c) {
  return Of.show(c, find_acl_named(c, Of.sort, c.name));
}

template <const acl_resource& Of>
reply erase(call& c) {
  return Of.erase(c);
}

reply list_policies(call& c) {
  json::array out;
  for (auto& each : all_acl(c, acl_policies)) {
    each.stable_erase("Rules");
    each.emplace("Datacenters", nullptr);
    out.push_back(std::move(each));
  }
  return answer(out).of_documents(c, acl_policies);
}

reply list_roles(call& c) {
  json::array out;
  for (auto& each : all_acl(c, acl_roles))
    if (has_grant(each, "Policies", "ID", c.get("policy")))
      out.push_back(with_links(c, std::move(each)));
  return answer(out).of_documents(c, acl_roles);
}

json::object show(const acl::policy_template& one) {
  return {{"TemplateName", one.name},
          {"Schema", one.schema()},
          {"Template", acl::to_text(acl::fill_in(one, "{{.Name}}"))},
          {"Description", one.description}};
}

reply list_templates(call& /*c*/) {
  json::object out;
  for (const auto& each : acl::policy_templates())
    out[each.name] = show(each);
  return answer(out);
}

reply get_template(call& c) {
  const auto* one = acl::find_template(c.name);
  if (!one)
    refuse(400, "Invalid templated policy Name: " + std::string(c.name));
  return answer(show(*one));
}

reply preview(call& c) {
  return answer(synthetic_policy(
      c.name,
      c.body.empty() ? "" : string_at(read_body(c, variable_fields), "Name")));
}

reply authorize(call& c) {
  static constexpr field fields[] = {
      {"Resource"}, {"Segment"}, {"Access"}, {"*"}};
  const auto given = parse_body(c.body);
  if (!given.is_array() || given.get_array().size() > questions_max)
    refuse(400, "The request body must be a list of at most 64 authorizations");
  json::array out;
  for (const auto& each : given.get_array()) {
    auto one = read_object(each, fields);
    const auto asked = acl::read_question(string_at(one, "Resource"),
                                          string_at(one, "Access"));
    if (!asked)
      refuse(400, asked.error().message);
    const auto name =
        acl::has_names(asked->of) ? string_at(one, "Segment") : "";
    one["Allow"] =
        asked->is_for_all_below
            ? c.who->permissions.may_all(asked->what, asked->of, name)
            : c.may(asked->what, asked->of, name);
    out.push_back(std::move(one));
  }
  return answer(out);
}

/// Tokens stay in their datacenter, so replication is always disabled.
reply replication(call& /*c*/) {
  constexpr std::string_view never = "0001-01-01T00:00:00Z";
  return answer({{"Enabled", false},
                 {"Running", false},
                 {"SourceDatacenter", ""},
                 {"ReplicationType", ""},
                 {"ReplicatedIndex", 0},
                 {"ReplicatedRoleIndex", 0},
                 {"ReplicatedTokenIndex", 0},
                 {"LastSuccess", never},
                 {"LastError", never},
                 {"LastErrorMessage", ""}});
}

constexpr auto read = reads(kind::acl);
constexpr auto write = writes(kind::acl);
constexpr unsigned asks = of_acls | blocks | index_on_errors;
constexpr endpoint table[] = {
    {"GET", "/v1/acl/policies", list_policies, read, asks},
    {"PUT", "/v1/acl/policy", put_policy, write, of_acls},
    {"GET", "/v1/acl/policy/{id}", by_id<policies>, read, asks},
    {"PUT", "/v1/acl/policy/{id}", put_policy, write, of_acls},
    {"DELETE", "/v1/acl/policy/{id}", erase<policies>, write, of_acls},
    {"GET", "/v1/acl/policy/name/{name...}", by_name<policies>, read, asks},
    {"GET", "/v1/acl/roles", list_roles, read, asks},
    {"PUT", "/v1/acl/role", put_role, write, of_acls},
    {"GET", "/v1/acl/role/{id}", by_id<roles>, read, asks},
    {"PUT", "/v1/acl/role/{id}", put_role, write, of_acls},
    {"DELETE", "/v1/acl/role/{id}", erase<roles>, write, of_acls},
    {"GET", "/v1/acl/role/name/{name...}", by_name<roles>, read, asks},
    {"GET", "/v1/acl/templated-policies", list_templates, read, of_acls},
    {"GET", "/v1/acl/templated-policy/name/{name...}", get_template, read,
     of_acls},
    {"POST", "/v1/acl/templated-policy/preview/{name...}", preview, read,
     of_acls},
    {"GET",
     "/v1/acl/replication",
     replication,
     {},
     of_acls | local | tokenless},
    {"POST", "/v1/internal/acl/authorize", authorize, {}, of_acls},
};

} // namespace policy_api
} // namespace

endpoint_list policy_endpoints() {
  return policy_api::table;
}

} // namespace muster::consul::v1
