#include "protocols/apis/consul/v1/acl/resolution.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/hex.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/core/consul_acl/builtin.hpp"
#include "actors/core/consul_acl/refusal.hpp"
#include "actors/core/model/consul/builtin.hpp"
#include "actors/support/accounts/own_token.hpp"
#include "protocols/apis/consul/v1/acl/slow_tokens.hpp"
#include "protocols/apis/consul/v1/cluster/servers.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::consul::v1 {

namespace {

using model::consul::anonymous_secret;

/// Parsing this many bytes of rules takes a few milliseconds.
constexpr std::size_t quick_rules_bytes_max = std::size_t{128} << 10U;
/// The identities in a token or role expand to rules of this multiple of their
/// size.
constexpr std::size_t identity_expansion = 8;

std::vector<json::object> built_in(std::string_view sort) {
  std::vector<json::object> out;
  if (sort == acl_tokens)
    out.push_back({{"AccessorID", acl::anonymous},
                   {"SecretID", anonymous_secret},
                   {"Description", "Anonymous Token"},
                   {"Local", false},
                   {"CreateTime", rfc3339_millis(0)}});
  if (sort == acl_policies)
    for (const auto& each : acl::builtin_policies())
      out.push_back({{"ID", each.id},
                     {"Name", each.name},
                     {"Description", each.description},
                     {"Rules", acl::shown_rules(each)}});
  for (auto& each : out) {
    each = with_hash(std::move(each));
    each.insert({{"CreateIndex", 1}, {"ModifyIndex", 1}});
  }
  return out;
}

std::string id_of(const json::object& one) {
  return string_at(one, one.contains("AccessorID") ? "AccessorID" : "ID");
}

std::uint64_t expiry_of(const json::object& one) {
  return read_time(string_at(one, "ExpirationTime")).value_or(0);
}

bool counts_here(const call& c, const json::object& one) {
  auto all = strings_at(one, "Datacenters");
  if (one.contains("Datacenter"))
    all.push_back(string_at(one, "Datacenter"));
  return all.empty() || std::ranges::count(all, c.at.datacenter) != 0;
}

std::vector<acl::rule> rules_of(const json::object& policy) {
  for (const auto& each : acl::builtin_policies())
    if (each.id == string_at(policy, "ID"))
      return acl::rules_of(each);
  auto read = acl::read_rules(string_at(policy, "Rules"));
  if (!read) // it may have forbidden something
    refuse(500, "policy " + quote(string_at(policy, "Name")) + ": "
                    + read.error().message);
  return std::move(*read);
}

std::vector<acl::rule> rules_of_holder(const call& c,
                                       const json::object& holder) {
  std::vector<acl::rule> rules;
  for (const auto& policy : policies_of(c, holder))
    if (counts_here(c, policy))
      std::ranges::move(rules_of(policy), std::back_inserter(rules));
  return rules;
}

std::shared_ptr<const token> weigh(const call& c, std::string_view accessor) {
  // The result is cached, so it must not depend on the clock.
  const auto one = find_document(c, acl_tokens, accessor);
  if (!one)
    return nullptr;
  return make_token(std::string(accessor),
                    {rules_of_holder(c, *one), c.at.otherwise},
                    expiry_of(*one));
}

std::shared_ptr<const token> reading_token() {
  const std::vector<acl::rule> rules{
      {kind::service, true, "", acl::level::read},
      {kind::node, true, "", acl::level::read},
      {kind::key, true, "", acl::level::list}};
  return make_token("muster", {rules, acl::default_policy::deny}, 0);
}

/// All that a token's permissions depend on, apart from its own document.
struct grounds {
  std::uint64_t policies = 0, roles = 0;
  acl::default_policy otherwise{};
  bool operator==(const grounds&) const = default;
};

/// Kept with the token's document, as `catalog::document::derived`.
struct resolved_token {
  grounds by;
  std::shared_ptr<const token> one;
};

/// Estimates from the stored sizes, without parsing a policy.
bool has_large_rules(const call& c, const catalog::document& stored_token) {
  std::size_t bytes = 0;
  const auto is_large = [&bytes] { return bytes > quick_rules_bytes_max; };
  const auto add_holder = [&](const catalog::document& holder) {
    bytes += holder.record.body().size() * identity_expansion;
    auto parsed =
        is_large() ? json::object() : parse_object(holder.record.body());
    for (const auto& link : objects_of(parsed, "Policies"))
      if (const auto* policy =
              c.stored->find_document(acl_policies, string_at(link, "ID")))
        bytes += policy->record.body().size();
    return parsed;
  };
  const auto parsed_token = add_holder(stored_token);
  for (const auto& link : objects_of(parsed_token, "Roles"))
    if (const auto* role =
            c.stored->find_document(acl_roles, string_at(link, "ID")))
      add_holder(*role);
  return is_large();
}

/// The anonymous token has no document until somebody changes it.
std::shared_ptr<const token> unchanged_anonymous(const call& c) {
  const auto with = [](acl::default_policy otherwise) {
    return make_token(std::string(acl::anonymous),
                      {std::vector<acl::rule>{}, otherwise}, 0);
  };
  static const std::array both{with(acl::default_policy::allow),
                               with(acl::default_policy::deny)};
  return both[c.at.otherwise == acl::default_policy::allow ? 0 : 1];
}

std::shared_ptr<const token> remembered(const call& c,
                                        std::string_view accessor) {
  const auto stored =
      c.stored->documents().find(groups::document_key(acl_tokens, accessor));
  if (!stored)
    return accessor == acl::anonymous ? unchanged_anonymous(c) : nullptr;
  const grounds now{
      c.stored->index_of(groups::index_of_documents(acl_policies)),
      c.stored->index_of(groups::index_of_documents(acl_roles)),
      c.at.otherwise};
  auto known =
      std::static_pointer_cast<const resolved_token>(stored->derived.load());
  if (!known || known->by != now) {
    if (quick_tokens_only::is_active() && has_large_rules(c, *stored))
      throw slow_token();
    known = std::make_shared<const resolved_token>(now, weigh(c, accessor));
    c.stored->keep_derived(stored, known);
  }
  const auto& one = known->one;
  return one && (one->expires_ms == 0 || one->expires_ms > to_unix_ms(c.now))
             ? one
             : nullptr;
}

void add_own_policies(const call& c, const json::object& holder,
                      std::vector<json::object>& to) {
  for (const auto& link : objects_of(holder, "Policies"))
    if (auto one = find_acl(c, acl_policies, string_at(link, "ID")))
      to.push_back(std::move(*one));
  for (const auto& one : objects_of(holder, "ServiceIdentities"))
    if (counts_here(c, one))
      to.push_back(
          synthetic_policy("builtin/service", string_at(one, "ServiceName")));
  for (const auto& one : objects_of(holder, "NodeIdentities"))
    if (counts_here(c, one))
      to.push_back(
          synthetic_policy("builtin/node", string_at(one, "NodeName")));
  for (const auto& one : objects_of(holder, "TemplatedPolicies"))
    if (counts_here(c, one))
      to.push_back(
          synthetic_policy(string_at(one, "TemplateName"),
                           string_at(one, {"TemplateVariables", "Name"})));
}

} // namespace

bool is_bootstrapped(const call& c) {
  return c.stored->find_document(acl_bootstrap, {}) != nullptr;
}

std::shared_ptr<const token> resolve_token(const call& c,
                                           std::string_view secret) {
  const auto by_default = secret.empty() ? c.at.default_token.load() : nullptr;
  if (by_default)
    secret = *by_default;
  if (secret.empty() || secret == anonymous_secret)
    return remembered(c, acl::anonymous);
  // Digests are compared so that the timing reveals nothing about a secret.
  const auto sum = sha256(secret);
  if (const auto* link = c.stored->find_document(acl_secrets, to_hex(sum)))
    return remembered(
        c, groups::json_string_at(link->record.body(), "AccessorID"));
  if (accounts::is_own_token(secret))
    return reading_token();
  return sum == sha256(c.at.recovery_token)
             ? recovery_token_for(own_host(c).name())
             : nullptr;
}

std::vector<acl::rule> rules_of_token(const call& c,
                                      std::string_view accessor) {
  const auto holder = find_document(c, acl_tokens, accessor);
  return holder ? rules_of_holder(c, *holder) : std::vector<acl::rule>();
}

std::shared_ptr<const token> make_token(std::string accessor,
                                        acl::token_permissions permissions,
                                        std::uint64_t expires_ms) {
  const access::caller caller{
      .who = acl::make_principal(std::move(accessor), permissions),
      .by = access::credential::token,
      .through = access::transport_kind::http,
      .from = {}};
  return std::make_shared<const token>(
      token{caller, std::move(permissions), expires_ms});
}

std::shared_ptr<const token> recovery_token_for(const std::string& node) {
  const std::vector<acl::rule> rules{
      {kind::agent, false, node, acl::level::write},
      {kind::node, true, "", acl::level::read}};
  return make_token("agent-recovery", {rules, acl::default_policy::deny}, 0);
}

bool has_expired(const call& c, const json::object& object) {
  const auto at = expiry_of(object);
  return at != 0 && at <= to_unix_ms(c.now);
}

std::optional<json::object> find_acl(const call& c, std::string_view sort,
                                     std::string_view id) {
  if (auto one = find_document(c, sort, id))
    return has_expired(c, *one) ? std::nullopt : one;
  for (auto& each : built_in(sort))
    if (id_of(each) == id)
      return std::move(each);
  return std::nullopt;
}

std::vector<json::object> all_acl(const call& c, std::string_view sort) {
  auto out = all_documents(c, sort);
  std::erase_if(out, [&](const auto& one) { return has_expired(c, one); });
  for (auto& each : built_in(sort))
    if (!c.stored->find_document(sort, id_of(each)))
      out.push_back(std::move(each));
  std::ranges::stable_sort(
      out, {}, [](const auto& one) { return string_at(one, "Name"); });
  return out;
}

std::optional<json::object> find_acl_named(const call& c, std::string_view sort,
                                           std::string_view name) {
  if (const auto found =
          c.stored->documents_with(sort, catalog::document_field::name, name);
      !found.empty())
    return shown(*found.front());
  for (auto& each : built_in(sort))
    if (common::same_letters(string_at(each, "Name"), name)
        && !c.stored->find_document(sort, id_of(each)))
      return std::move(each);
  return std::nullopt;
}

json::object synthetic_policy(std::string_view template_name,
                              std::string_view name) {
  const auto* of = acl::find_template(template_name);
  if (!of)
    refuse(400, "Invalid templated policy Name: " + std::string(template_name));
  if (of->takes_name() && (name.empty() || !is_made_of(name, "-_.")))
    refuse(400, "validation error for templated policy " + quote(template_name)
                    + ": " + quote(name)
                    + " is not a valid name; use letters, digits and - _ .");
  const auto rules = acl::to_text(acl::fill_in(*of, name));
  const auto id = to_hex(sha256(rules));
  auto out = with_hash(
      {{"ID", id},
       {"Name", "synthetic-policy-" + id},
       {"Description", "synthetic policy generated from templated policy: "
                           + std::string(template_name)},
       {"Rules", rules}});
  out.insert({{"CreateIndex", 0}, {"ModifyIndex", 0}});
  return out;
}

std::vector<json::object> policies_of(const call& c,
                                      const json::object& holder) {
  std::vector<json::object> out;
  add_own_policies(c, holder, out);
  for (const auto& link : objects_of(holder, "Roles"))
    if (const auto role = find_document(c, acl_roles, string_at(link, "ID")))
      add_own_policies(c, *role, out);
  return out;
}

json::object with_hash(json::object object) {
  for (const auto* other : {"Hash", "CreateIndex", "ModifyIndex"})
    object.stable_erase(other);
  const auto sum = encode(base64::plain, sha256(json::serialize(object)));
  object["Hash"] = sum;
  return object;
}

} // namespace muster::consul::v1
