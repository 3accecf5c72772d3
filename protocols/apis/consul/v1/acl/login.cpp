// Auth methods, their binding rules, and the tokens that they issue.
#include <map>

#include "actors/core/base/utc_text.hpp"
#include "protocols/apis/consul/v1/acl/grants.hpp"
#include "protocols/apis/consul/v1/acl/jwt.hpp"
#include "protocols/apis/consul/v1/acl/tokens.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "protocols/apis/consul/v1/base/record_writes.hpp"
#include "protocols/base/filter/expression.hpp"

namespace muster::consul::v1 {

namespace {

/// A token's claims, under the names that its auth method maps them to.
struct identity {
  std::map<std::string, std::string> values;
  std::map<std::string, std::vector<std::string>> lists;
};

} // namespace

} // namespace muster::consul::v1

template <>
struct muster::filter::fields<muster::consul::v1::identity>
    : fields_of<consul::v1::identity> {
  static constexpr member all[] = {
      field<&consul::v1::identity::values>("value"),
      field<&consul::v1::identity::lists>("list")};
};

namespace muster::consul::v1 {

namespace {
namespace login_api {

using namespace std::chrono_literals;

constexpr acl_resource methods{acl_methods};
constexpr acl_resource bindings{acl_bindings};

constexpr field method_fields[] = {{"Name"},
                                   {"Type"},
                                   {"DisplayName"},
                                   {"Description"},
                                   {"MaxTokenTTL", as::duration},
                                   {"TokenLocality"},
                                   {"Config", as::anything},
                                   echoed_fields};
constexpr field binding_fields[] = {{"ID"},
                                    {"Description"},
                                    {"AuthMethod"},
                                    {"Selector"},
                                    {"BindType"},
                                    {"BindName"},
                                    {"BindVars", as::object, variable_fields},
                                    echoed_fields};
constexpr field login_fields[] = {
    {"AuthMethod"}, {"BearerToken"}, {"Meta", as::text_map}};

std::string claim_text(const json::value& one) {
  return one.is_string() ? std::string(one.get_string())
         : one.is_null() ? ""
                         : json::serialize(one);
}

identity identity_of(const json::object& method, const json::value& claims) {
  const auto claim = [&](const std::string& name) {
    json::error_code none;
    const auto* one = name.starts_with('/')
                          ? claims.find_pointer(name, none)
                          : claims.get_object().if_contains(name);
    return one ? *one : json::value();
  };
  const auto& config = object_at(method, "Config");
  identity out;
  for (const auto& [from, to] : pairs_of(config, "ClaimMappings"))
    out.values[to] = claim_text(claim(from));
  for (const auto& [from, to] : pairs_of(config, "ListClaimMappings")) {
    auto& list = out.lists[to];
    if (const auto one = claim(from); one.is_array())
      std::ranges::transform(one.get_array(), std::back_inserter(list),
                             claim_text);
    else if (!one.is_null())
      list.push_back(claim_text(one));
  }
  return out;
}

std::string bound_name(const std::string& text, const identity& who) {
  auto out = interpolate(
      text, [&](std::string_view name) -> std::optional<std::string> {
        for (const auto& [key, value] : who.values)
          if (name == "value." + key)
            return groups::lower(value);
        return std::nullopt;
      });
  if (!out)
    refuse(500, "Invalid Binding Rule: invalid BindName or BindVars: "
                    + out.error().message);
  return std::move(*out);
}

bool selects(const json::object& rule, const identity& who) {
  const auto selector =
      filter::expression<identity>::parse(string_at(rule, "Selector"));
  if (!selector)
    refuse(500, "invalid Binding Rule: Selector is invalid: "
                    + selector.error().message);
  return selector->matches(who);
}

/// Adds the rule's grant to a token.
void bind(const call& c, const json::object& rule, const identity& who,
          json::object& to) {
  const auto type = string_at(rule, "BindType");
  const auto name = bound_name(string_at(rule, "BindName"), who);
  const auto add = [&](std::string_view list, json::value one) {
    to.emplace(list, json::array())
        .first->value()
        .get_array()
        .push_back(std::move(one));
  };
  if (type == "service") {
    add("ServiceIdentities", {{"ServiceName", name}});
  } else if (type == "node") {
    add("NodeIdentities",
        {{"NodeName", name}, {"Datacenter", c.at.datacenter}});
  } else if (type == "templated-policy") {
    json::object variables;
    variables["Name"] = bound_name(string_at(rule, {"BindVars", "Name"}), who);
    add("TemplatedPolicies",
        {{"TemplateName", name}, {"TemplateVariables", variables}});
  } else if (type != "role" && type != "policy") {
    refuse(500, "Invalid Binding Rule: unknown BindType " + quote(type));
  } else if (find_acl_named(c, type == "role" ? acl_roles : acl_policies,
                            name)) {
    add(type == "role" ? "Roles" : "Policies", {{"Name", name}});
  }
}

reply put_method(call& c) {
  auto one = without_empty(
      read_body(c, method_fields, "AuthMethod decoding failed: "));
  one.erase("Hash");
  one.emplace("Name", c.name);
  const auto name = string_at(one, "Name");
  const auto invalid = [](const std::string& why) {
    refuse(500, "Invalid Auth Method: " + why);
  };
  if (!c.name.empty() && name != c.name)
    refuse(400, "AuthMethod Name in URL and payload do not match");
  if (name.empty())
    invalid("no Name is set");
  if (!is_made_of(name, "-_"))
    invalid(
        "invalid Name. Only alphanumeric characters, '-' and '_' are allowed");
  if (string_at(one, "Type") != "jwt")
    invalid("Type should be one of: [jwt]");
  if (const auto where = string_at(one, "TokenLocality");
      !where.empty() && where != "local" && where != "global")
    invalid("TokenLocality should be one of 'local' or 'global'");
  if (const nanoseconds ttl{integer_of(one, "MaxTokenTTL")}; ttl != 0ns) {
    if (ttl < 1min || ttl > 24h)
      invalid("MaxTokenTTL must be between 1m0s and 24h0m0s");
    one["MaxTokenTTL"] = duration_text(ttl);
  }
  one["Config"] = read_jwt_config(one["Config"]);
  return methods.store(c, name, std::move(one));
}

reply put_binding(call& c) {
  auto one = without_empty(
      read_body(c, binding_fields, "BindingRule decoding failed: "));
  one.erase("Hash");
  const auto id = bindings.identify(c, one, "BindingRule");
  if (const auto was = find_document(c, acl_bindings, id))
    one.emplace("AuthMethod", was->at("AuthMethod"));
  one.insert({{"Description", ""}, {"Selector", ""}});
  auto said = bindings.store(c, id, one); // rejects an unknown method
  const auto method =
      find_document(c, acl_methods, string_at(one, "AuthMethod"));
  if (!one.contains("BindName"))
    refuse(500, "Invalid Binding Rule: no BindName is set");
  // Reject a rule now if it would fail at every login.
  auto anybody = identity_of(method.value_or(json::object()), json::object());
  for (auto& [name, value] : anybody.values)
    value = "x";
  selects(one, anybody);
  json::object trial;
  bind(c, one, anybody, trial);
  resolve_grants(c, trial, "binding rule");
  return said;
}

template <const acl_resource& Of>
reply erase(call& c) {
  return Of.erase(c);
}

template <const acl_resource& Of>
reply get(call& c) {
  return Of.show(c, find_document(c, Of.sort, c.name));
}

template <const acl_resource& Of>
reply list(call& c) {
  const auto wanted = c.get("authmethod");
  json::array out;
  for (auto& each : all_documents(c, Of.sort)) {
    each.erase("Config");
    if (wanted.empty() || string_at(each, "AuthMethod") == wanted)
      out.push_back(std::move(each));
  }
  return answer(out).of_documents(c, Of.sort);
}

json::object method_of(const call& c, const json::object& login) {
  const auto name = string_at(login, "AuthMethod");
  auto one = find_document(c, acl_methods, name);
  if (!one)
    refuse(403, "ACL not found: auth method " + quote(name) + " not found");
  return std::move(*one);
}

reply admit(const call& c, const json::object& given, std::string_view keys) {
  const auto method = method_of(c, given);
  const auto name = string_at(method, "Name");
  const auto who =
      identity_of(method, verified_claims(c, object_at(method, "Config"), keys,
                                          string_at(given, "BearerToken")));
  json::object one;
  for (const auto& rule : documents_with(
           c, acl_bindings, catalog::document_field::auth_method, name))
    if (selects(rule, who))
      bind(c, rule, who, one);
  if (one.empty())
    refuse(403, "Permission denied");
  const auto& meta = object_at(given, "Meta");
  one.insert({{"Description",
               "token created via login"
                   + (meta.empty() ? "" : ": " + json::serialize(meta))},
              {"AuthMethod", name},
              {"Local", string_at(method, "TokenLocality") != "global"}});
  if (const auto ttl = read_duration(string_at(method, "MaxTokenTTL")))
    one["ExpirationTime"] = rfc3339_millis(
        to_unix_ms(c.now + std::chrono::floor<milliseconds>(*ttl)));
  auto write = token_write(c, std::move(one), token_put::CREATE);
  write.mutable_token()->set_method_index(index_of(method, "ModifyIndex"));
  return store_token(c, std::move(write));
}

reply log_in(call& c) {
  const auto given =
      read_body(c, login_fields, "Failed to decode request body: ");
  return with_keys(c, object_at(method_of(c, given), "Config"),
                   [given](call& next, std::string_view keys) {
                     return admit(next, given, keys);
                   });
}

reply log_out(call& c) {
  const auto one = c.who && !c.secret.empty()
                       ? find_acl(c, acl_tokens, c.who->caller.who->name)
                       : std::nullopt;
  if (!one)
    refuse(401, "Supplied token does not exist");
  if (!one->contains("AuthMethod"))
    refuse(403, "Permission denied: token wasn't created via login");
  return after(checked(c, erase_of(acl_tokens, string_at(*one, "AccessorID"))),
               flag_reply(true));
}

constexpr auto read = reads(kind::acl);
constexpr auto write = writes(kind::acl);
constexpr unsigned asks = of_acls | blocks | index_on_errors;
constexpr endpoint table[] = {
    {"GET", "/v1/acl/auth-methods", list<methods>, read, asks},
    {"PUT", "/v1/acl/auth-method", put_method, write, of_acls,
     "only the type `jwt`"},
    {"GET", "/v1/acl/auth-method/{name}", get<methods>, read, asks},
    {"PUT", "/v1/acl/auth-method/{name}", put_method, write, of_acls},
    {"DELETE", "/v1/acl/auth-method/{name}", erase<methods>, write, of_acls},
    {"GET", "/v1/acl/binding-rules", list<bindings>, read, asks},
    {"PUT", "/v1/acl/binding-rule", put_binding, write, of_acls},
    {"GET", "/v1/acl/binding-rule/{id}", get<bindings>, read, asks},
    {"PUT", "/v1/acl/binding-rule/{id}", put_binding, write, of_acls},
    {"DELETE", "/v1/acl/binding-rule/{id}", erase<bindings>, write, of_acls},
    {"POST", "/v1/acl/login", log_in, {}, of_acls | tokenless},
    {"POST", "/v1/acl/logout", log_out, {}, of_acls | tokenless},
};

} // namespace login_api
} // namespace

endpoint_list login_endpoints() {
  return login_api::table;
}

} // namespace muster::consul::v1
