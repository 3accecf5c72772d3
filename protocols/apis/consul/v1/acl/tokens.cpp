#include "protocols/apis/consul/v1/acl/tokens.hpp"

#include <algorithm>

#include "actors/core/base/hex.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/core/consul_acl/builtin.hpp"
#include "actors/core/consul_acl/refusal.hpp"
#include "protocols/apis/consul/v1/acl/grants.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "protocols/apis/consul/v1/base/record_writes.hpp"
#include "protocols/apis/consul/v1/cluster/servers.hpp"

namespace muster::consul::v1 {

namespace {
namespace token_api {

using namespace std::chrono_literals;

constexpr acl_resource tokens{acl_tokens};
constexpr std::string_view failed = "Token decoding failed: ";
constexpr std::string_view reserved = "00000000-0000-0000-0000-0000000000";
constexpr std::string_view no_such_token =
    "token does not exist: ACL not found";
constexpr int reaped_at_once = 1'000;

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

std::string digest_of(std::string_view secret) {
  return to_hex(sha256(secret));
}

std::string accessor_in(const pb::ConsulWrite& write) {
  return groups::json_string_at(write.token().body(), "AccessorID");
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

void check_new_id(const json::object& one, const std::string& which) {
  const auto id = string_at(one, which);
  const auto invalid = "Invalid Token: " + which;
  if (id.empty())
    return;
  if (!uuid_fault(id).empty())
    refuse(500, invalid + " - not a valid UUID");
  if (id.starts_with(reserved))
    refuse(500, invalid + " - UUIDs with the prefix " + quote(reserved)
                    + " are reserved");
}

void settle_expiry(const call& c, json::object& one) {
  if (!one.contains("ExpirationTTL") && !one.contains("ExpirationTime"))
    return;
  auto lasts = std::chrono::floor<milliseconds>(
      nanoseconds{integer_of(one, "ExpirationTTL")});
  if (one.contains("ExpirationTime")) {
    const auto at = read_time(string_at(one, "ExpirationTime"));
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
  one["ExpirationTime"] = rfc3339_millis(to_unix_ms(c.now + lasts));
}

reply create(call& c) {
  auto one = without_empty(read_body(c, token_fields, failed));
  check_new_id(one, "AccessorID");
  check_new_id(one, "SecretID");
  if (one.contains("AuthMethod"))
    refuse(500, "AuthMethod field is disallowed outside of login");
  settle_expiry(c, one);
  return store_token(c, token_write(c, std::move(one), token_put::CREATE));
}

reply update(call& c) {
  auto one = without_empty(read_body(c, token_fields, failed));
  const auto accessor = c.named("Missing token AccessorID");
  if (one.contains("AccessorID") && string_at(one, "AccessorID") != accessor)
    refuse(400, "Token Accessor ID in URL and payload do not match");
  const auto was = find_acl(c, acl_tokens, accessor);
  if (!was)
    refuse(500, "Cannot find token " + quote(accessor));
  if (one.contains("ExpirationTTL")
      || (one.contains("ExpirationTime")
          && read_time(string_at(one, "ExpirationTime"))
                 != read_time(string_at(*was, "ExpirationTime"))))
    refuse(500, "Cannot change expiration time of " + accessor);
  one["AccessorID"] = accessor;
  one.emplace("SecretID", string_at(*was, "SecretID"));
  for (const auto* kept : {"AuthMethod", "ExpirationTime", "CreateTime"})
    one[kept] = string_at(*was, kept);
  return store_token(c, token_write(c, std::move(one), token_put::UPDATE));
}

reply clone(call& c) {
  auto one = existing(c, c.name);
  if (one.contains("AuthMethod"))
    refuse(500, "Cannot clone a token created from an auth method");
  if (!c.body.empty())
    if (const auto text =
            string_at(read_body(c, token_fields, failed), "Description");
        !text.empty())
      one["Description"] = text;
  for (const auto* own : {"AccessorID", "SecretID", "CreateTime"})
    one.erase(own);
  return store_token(c, token_write(c, std::move(one), token_put::CREATE));
}

reply erase(call& c) {
  auto said = tokens.erase(c);
  if (c.name == c.who->caller.who->name)
    refuse(500,
           "Deletion of the request's authorization token is not permitted");
  if (!find_acl(c, acl_tokens, c.name)) // it has expired
    refuse(404, "Cannot find token to delete");
  return said;
}

void expand(const call& c, json::object& one) {
  const auto policies = policies_of(c, one);
  json::array roles;
  for (const auto& link : objects_of(one, "Roles"))
    roles.push_back(
        with_links(c, *find_acl(c, acl_roles, string_at(link, "ID"))));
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
            || string_at(each, "AuthMethod") == c.get("authmethod")))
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

std::string bootstrap_secret(const call& c) {
  static constexpr field fields[] = {{"BootstrapSecret"}};
  // The first caller would bypass the accounts or preempt the settings' token.
  if (c.at.has_accounts || !c.at.management_token.empty())
    refuse(403,
           "Permission denied: ACL bootstrap is disabled on this cluster; use "
           "the token in the setting consul.acl.tokens.initial-management");
  auto secret =
      c.body.empty() ? "" : string_at(read_body(c, fields), "BootstrapSecret");
  if (!secret.empty() && !uuid_fault(secret).empty())
    refuse(500, std::string(uuid_fault(secret)));
  return secret;
}

reply bootstrap(call& c) {
  // A second bootstrap gets Consul's error, whatever else is wrong with it.
  const auto secret = is_bootstrapped(c) ? "" : bootstrap_secret(c);
  const auto write = token_write(
      c, management_token("Bootstrap Token (Global Management)", secret),
      token_put::BOOTSTRAP);
  return after(checked(c, write), [accessor = accessor_in(write)](call& next) {
    auto one = existing(next, accessor);
    one["ID"] = string_at(one, "SecretID");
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

pb::ConsulWrite token_write(const call& c, json::object object,
                            token_put::Mode mode) {
  resolve_grants(c, object, "token");
  object.insert({{"AccessorID", generate_uuid()},
                 {"SecretID", generate_uuid()},
                 {"Local", false},
                 {"CreateTime", rfc3339_millis(to_unix_ms(c.now))}});
  const auto accessor = string_at(object, "AccessorID");
  pb::ConsulWrite out;
  auto& put = *out.mutable_token();
  put.set_mode(mode);
  put.set_accessor_digest(token_api::digest_of(accessor));
  put.set_secret_digest(token_api::digest_of(string_at(object, "SecretID")));
  put.set_body(
      stored_body(c, acl_tokens, accessor, with_hash(std::move(object))));
  return out;
}

reply store_token(const call& c, pb::ConsulWrite write) {
  const auto accessor = token_api::accessor_in(write);
  return after(checked(c, std::move(write)), [accessor](call& next) {
    return answer(token_api::existing(next, accessor));
  });
}

std::optional<record_write> seed_tokens(const call& c) {
  const auto& secret = c.at.management_token;
  if (!c.at.acl_enabled || secret.empty()
      || c.stored->find_document(acl_secrets, token_api::digest_of(secret)))
    return std::nullopt;
  auto one = token_api::management_token("Initial Management Token", secret);
  return checked(c, token_write(c, std::move(one), token_put::SEED));
}

std::optional<record_write> reap_tokens(const call& c) {
  pb::ConsulWrite write;
  auto& expired = *write.mutable_expired();
  // The times are UTC in one format, so text order is chronological.
  c.stored->documents_by(acl_tokens, catalog::document_field::expiration,
                         [&](const catalog::document& each) {
                           const auto one = shown(each);
                           if (!has_expired(c, one))
                             return false;
                           expired.add_accessors(std::string(each.own_name()));
                           expired.set_until(string_at(one, "ExpirationTime"));
                           return expired.accessors_size()
                                  < token_api::reaped_at_once;
                         });
  if (expired.accessors().empty())
    return std::nullopt;
  return checked(c, std::move(write));
}

} // namespace muster::consul::v1
