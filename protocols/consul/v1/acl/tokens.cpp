#include "protocols/consul/v1/acl/tokens.hpp"

#include <algorithm>

#include "actors/core/consul_acl/builtin.hpp"
#include "actors/core/consul_acl/refusal.hpp"
#include "protocols/consul/v1/acl/grants.hpp"
#include "protocols/consul/v1/base/endpoint.hpp"
#include "protocols/consul/v1/cluster/servers.hpp"

namespace muster::consul::v1 {

namespace {
namespace token_api {

using namespace std::chrono_literals;

constexpr acl_resource tokens{acl_tokens, "token"};
constexpr std::string_view failed = "Token decoding failed: ";
constexpr std::string_view reserved = "00000000-0000-0000-0000-0000000000";
constexpr std::string_view no_such_token =
    "token does not exist: ACL not found";
constexpr std::size_t reaped_at_once = 1'000;

constexpr field token_fields[] = {
    {"AccessorID"},
    {"SecretID"},
    {"Description"},
    {"Policies", as::objects, link_fields},
    {"Roles", as::objects, link_fields},
    {"ServiceIdentities", as::objects, service_identity_fields},
    {"NodeIdentities", as::objects, node_identity_fields},
    {"TemplatedPolicies", as::objects, templated_fields},
    {"Local", as::flag},
    {"AuthMethod"},
    {"ExpirationTime"},
    {"ExpirationTTL", as::duration},
    echoed_fields};

std::string link_of(std::string_view secret) {
  return hex(sha256(secret));
}

/// Returns the new token's accessor ID.
std::string add_token(const call& c, json::object one, edit& with) {
  settle_grants(c, one, "token");
  one.insert({{"AccessorID", draw_uuid()},
              {"SecretID", draw_uuid()},
              {"Local", false},
              {"CreateTime", time_text(to_unix_ms(c.now))}});
  auto accessor = text_of(one, "AccessorID");
  json::object link;
  link["AccessorID"] = accessor;
  with.put(acl_secrets, link_of(text_of(one, "SecretID")), std::move(link));
  with.put(acl_tokens, accessor, with_hash(std::move(one)));
  return accessor;
}

json::object existing(const call& c, std::string_view accessor) {
  auto one = find_acl(c, acl_tokens, accessor);
  if (!one)
    refuse(403, std::string(no_such_token));
  return with_links(c, std::move(*one));
}

json::object for_reader(const call& c, json::object one) {
  if (!c.may(action::write, kind::acl))
    one["SecretID"] = hidden;
  return one;
}

void check_new_id(const call& c, const json::object& one,
                  const std::string& which, edit& with) {
  const auto id = text_of(one, which);
  const auto invalid = "Invalid Token: " + which;
  if (id.empty())
    return;
  if (!uuid_fault(id).empty())
    refuse(500, invalid + " - not a valid UUID");
  if (id.starts_with(reserved))
    refuse(500, invalid + " - UUIDs with the prefix " + quote(reserved)
                    + " are reserved");
  if (c.stored->find_document(acl_tokens, id)
      || c.stored->find_document(acl_secrets, link_of(id)))
    refuse(500, invalid + " is already in use");
  // Accessors are public, so none may become another token's secret.
  with.relies_on(acl_tokens, id).relies_on(acl_secrets, link_of(id));
}

void settle_expiry(const call& c, json::object& one) {
  if (!one.contains("ExpirationTTL") && !one.contains("ExpirationTime"))
    return;
  auto lasts = std::chrono::floor<milliseconds>(
      nanoseconds{integer_of(one, "ExpirationTTL")});
  if (one.contains("ExpirationTime")) {
    const auto at = read_time(text_of(one, "ExpirationTime"));
    if (!at)
      refuse(400, std::string(failed)
                      + "ExpirationTime must be an RFC 3339 timestamp");
    if (one.contains("ExpirationTTL"))
      refuse(500,
             "Token Expiration TTL and Expiration Time cannot both be set");
    lasts = wall_time{milliseconds{*at}} - c.now;
  }
  if (lasts < 1min)
    refuse(500, "ExpirationTime cannot be less than 1m0s in the future (was "
                    + duration_text(lasts) + ')');
  if (lasts > 24h)
    refuse(500, "ExpirationTime cannot be more than 24h0m0s in the future");
  one.erase("ExpirationTTL");
  one["ExpirationTime"] = time_text(to_unix_ms(c.now + lasts));
}

reply create(call& c) {
  auto one = without_empty(read_body(c, token_fields, failed));
  edit change(c);
  check_new_id(c, one, "AccessorID", change);
  check_new_id(c, one, "SecretID", change);
  if (one.contains("AuthMethod"))
    refuse(500, "AuthMethod field is disallowed outside of login");
  settle_expiry(c, one);
  return store_token(c, std::move(one), std::move(change));
}

reply update(call& c) {
  auto one = without_empty(read_body(c, token_fields, failed));
  const auto accessor = c.named("Missing token AccessorID");
  if (one.contains("AccessorID") && text_of(one, "AccessorID") != accessor)
    refuse(400, "Token Accessor ID in URL and payload do not match");
  const auto was = find_acl(c, acl_tokens, accessor);
  if (!was)
    refuse(500, "Cannot find token " + quote(accessor));
  if (one.contains("SecretID") && one.at("SecretID") != was->at("SecretID"))
    refuse(500, "Changing a token's SecretID is not permitted");
  if (flag_of(one, "Local") != flag_of(*was, "Local"))
    refuse(500, "Cannot toggle local mode of " + accessor);
  if (one.contains("ExpirationTTL")
      || (one.contains("ExpirationTime")
          && read_time(text_of(one, "ExpirationTime"))
                 != read_time(text_of(*was, "ExpirationTime"))))
    refuse(500, "Cannot change expiration time of " + accessor);
  for (const auto* kept :
       {"AccessorID", "SecretID", "AuthMethod", "ExpirationTime", "CreateTime"})
    one[kept] = text_of(*was, kept);
  return store_token(c, std::move(one), edit(c));
}

reply clone(call& c) {
  auto one = existing(c, c.name);
  if (one.contains("AuthMethod"))
    refuse(500, "Cannot clone a token created from an auth method");
  if (!c.body.empty())
    if (const auto text =
            text_of(read_body(c, token_fields, failed), "Description");
        !text.empty())
      one["Description"] = text;
  for (const auto* own : {"AccessorID", "SecretID", "CreateTime"})
    one.erase(own);
  return store_token(c, std::move(one), edit(c));
}

reply erase(call& c) {
  if (c.name == acl::anonymous)
    refuse(500, "Delete operation not permitted on the anonymous token");
  if (c.name == c.who->caller.who->name)
    refuse(500,
           "Deletion of the request's authorization token is not permitted");
  edit change(c);
  erase_token(tokens.to_delete(c), change);
  return after(change.take(), flag_reply(true));
}

void expand(const call& c, json::object& one) {
  const auto policies = policies_of(c, one);
  json::array roles;
  for (const auto& link : objects_of(one, "Roles"))
    roles.push_back(
        with_links(c, *find_acl(c, acl_roles, text_of(link, "ID"))));
  one.insert(
      {{"ExpandedPolicies", json::array(policies.begin(), policies.end())},
       {"ExpandedRoles", roles.empty() ? json::value() : roles},
       {"NamespaceDefaultPolicyIDs", nullptr},
       {"NamespaceDefaultRoleIDs", nullptr},
       {"AgentACLDefaultPolicy",
        c.at.otherwise == acl::default_policy::allow ? "allow" : "deny"},
       {"AgentACLDownPolicy", "extend-cache"},
       {"ResolvedByAgent", own_host(c).name()}});
}

reply get(call& c) {
  if (!uuid_fault(c.named("Missing token AccessorID")).empty())
    refuse(500,
           "failed acl token lookup: index error: UUID must be 36 characters");
  auto one = for_reader(c, existing(c, c.name));
  if (c.has("expanded") && c.get("expanded") != "false")
    expand(c, one);
  return tokens.show(c, one);
}

reply self(call& c) {
  // A caller without a token must not see the default token's secret.
  if (!c.who || c.secret.empty())
    refuse(403, std::string(no_such_token));
  return tokens.show(c, existing(c, c.who->caller.who->name));
}

reply list(call& c) {
  if (std::ranges::count_if(
          std::array{"policy", "role", "servicename", "authmethod"},
          [&](const auto* by) { return !c.get(by).empty(); })
      > 1)
    refuse(500, "can only filter by one of policy, role, serviceName, or "
                "methodName at a time");
  json::array out;
  for (auto& each : all_acl(c, acl_tokens))
    if (has_grant(each, "Policies", "ID", c.get("policy"))
        && has_grant(each, "Roles", "ID", c.get("role"))
        && has_grant(each, "ServiceIdentities", "ServiceName",
                     c.get("servicename"))
        && (c.get("authmethod").empty()
            || text_of(each, "AuthMethod") == c.get("authmethod")))
      out.push_back(for_reader(c, with_links(c, std::move(each))));
  return answer(out).of_documents(c, acl_tokens);
}

json::object management_token(std::string_view description,
                              std::string_view secret) {
  json::object link;
  link["ID"] = acl::builtin_policies().front().id;
  return {{"Description", description},
          {"SecretID", secret},
          {"Policies", json::array(1, link)}};
}

reply bootstrap(call& c) {
  static constexpr field fields[] = {{"BootstrapSecret"}};
  if (const auto* done = c.stored->find_document(acl_bootstrap, {}))
    refuse(403,
           "Permission denied: ACL bootstrap no longer allowed (reset index: "
               + std::to_string(done->record.create_index()) + ')');
  // The first caller would bypass the accounts or preempt the settings' token.
  if (c.at.has_accounts || !c.at.management_token.empty())
    refuse(403,
           "Permission denied: ACL bootstrap is disabled on this cluster; use "
           "the token in the setting consul.acl.tokens.initial-management");
  const auto secret =
      c.body.empty() ? "" : text_of(read_body(c, fields), "BootstrapSecret");
  if (!secret.empty() && !uuid_fault(secret).empty())
    refuse(500, std::string(uuid_fault(secret)));
  edit change(c);
  const auto accessor = add_token(
      c, management_token("Bootstrap Token (Global Management)", secret),
      change);
  return after(change.put(acl_bootstrap, {}, {}).take(),
               [accessor](call& next) {
                 auto one = existing(next, accessor);
                 one["ID"] = text_of(one, "SecretID");
                 return answer(one);
               });
}

constexpr auto read = reads(kind::acl);
constexpr auto write = writes(kind::acl);
constexpr unsigned asks = of_acls | blocks | index_on_errors;
constexpr endpoint table[] = {
    {"PUT", "/v1/acl/bootstrap", bootstrap, {}, of_acls | tokenless},
    {"GET", "/v1/acl/tokens", list, read, asks},
    {"PUT", "/v1/acl/token", create, write, of_acls},
    {"GET", "/v1/acl/token/self", self, {}, asks | tokenless},
    {"GET", "/v1/acl/token/{accessor...}", get, read, asks},
    {"PUT", "/v1/acl/token/{accessor...}", update, write, of_acls},
    {"DELETE", "/v1/acl/token/{accessor...}", erase, write, of_acls},
    {"PUT", "/v1/acl/token/{accessor}/clone", clone, write, of_acls},
};

} // namespace token_api
} // namespace

endpoint_list token_endpoints() {
  return token_api::table;
}

reply store_token(const call& c, json::object one, edit with) {
  const auto accessor = token_api::add_token(c, std::move(one), with);
  return after(with.take(), [accessor](call& next) {
    return answer(token_api::existing(next, accessor));
  });
}

void erase_token(const json::object& one, edit& with) {
  with.erase(acl_tokens, text_of(one, "AccessorID"))
      .erase(acl_secrets, token_api::link_of(text_of(one, "SecretID")));
}

std::optional<pb::CatalogChange> seed_tokens(const call& c) {
  const auto& secret = c.at.management_token;
  if (!c.at.acl_enabled || secret.empty()
      || c.stored->find_document(acl_secrets, token_api::link_of(secret)))
    return std::nullopt;
  edit change(c);
  token_api::add_token(
      c, token_api::management_token("Initial Management Token", secret),
      change);
  return change.put(acl_bootstrap, {}, {}).take();
}

std::optional<pb::CatalogChange> reap_tokens(const call& c) {
  edit change(c);
  std::size_t count = 0;
  // The times are UTC in one format, so text order is chronological.
  c.stored->documents_by(acl_tokens, catalog::document_field::expiration,
                         [&](const catalog::document& each) {
                           const auto one = shown(each);
                           if (!has_expired(c, one))
                             return false;
                           erase_token(one, change);
                           return ++count < token_api::reaped_at_once;
                         });
  return count == 0 ? std::nullopt : std::optional(change.take());
}

} // namespace muster::consul::v1
