// The rules for tokens, policies, roles, auth methods and binding rules.
#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/model/catalog/document_fields.hpp"
#include "actors/core/model/catalog/groups.hpp"
#include "actors/core/model/consul/builtin.hpp"
#include "actors/core/model/consul/evaluation.hpp"

namespace muster::model::consul {

namespace {
namespace acl_rules {

using namespace catalog::document_kind;
using catalog::json_string_at;
namespace field = catalog::document_field;
using token_put = pb::ConsulWrite::TokenPut;

constexpr std::size_t policy_name_max = 128;
constexpr std::size_t role_name_max = 256;

const builtin_name* find_builtin(std::string_view kind, std::string_view id) {
  for (const auto& each : builtin_policy_names)
    if (kind == acl_policies && each.id == id)
      return &each;
  return nullptr;
}

verdict require_reference(const evaluation& in, std::string_view kind,
                          std::string_view id) {
  if (find_builtin(kind, id) || in.stored.find(kind, id))
    return std::nullopt;
  return violated(cause::missing_reference, kind, id);
}

/// As in Consul, a policy or role can be deleted later while it is linked.
/// Readers skip such links.
verdict check_links(const evaluation& in, std::string_view body) {
  verdict out;
  catalog::visit_json_strings(
      body, [&](std::string_view path, const std::string& id) {
        if (!out && path == "Policies.ID")
          out = require_reference(in, acl_policies, id);
        else if (!out && path == "Roles.ID")
          out = require_reference(in, acl_roles, id);
      });
  return out;
}

/// The index ignores case, but references do not.
std::vector<std::string> referring_to(const evaluation& in,
                                      std::string_view kind,
                                      std::string_view by,
                                      std::string_view value) {
  auto names = in.stored.names_with(kind, by, value);
  std::erase_if(names, [&](const std::string& name) {
    const auto one = in.stored.find(kind, name);
    return !one || json_string_at(one->body(), by) != value;
  });
  return names;
}

// -- policies and roles -------------------------------------------------------

bool is_valid_name(std::string_view kind, const std::string& lower_name) {
  const bool is_policy = kind == acl_policies;
  return lower_name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_/")
             == std::string::npos
         && std::ranges::count(lower_name, '/') <= (is_policy ? 1 : 0)
         && lower_name.size() <= (is_policy ? policy_name_max : role_name_max);
}

verdict check_name(const evaluation& in, const pb::ConsulWrite::Put& what,
                   const std::optional<pb::DocumentRecord>& was) {
  const auto& kind = what.kind();
  const auto name = json_string_at(what.body(), field::name);
  const auto lower = catalog::lower(name);
  if (name.empty())
    return violated(cause::name_missing, kind);
  const bool is_of_builtin =
      kind == acl_policies
      && std::ranges::any_of(builtin_policy_names, [&](const auto& one) {
           return one.name == lower && one.id != what.name();
         });
  const bool keeps_name =
      was && catalog::lower(json_string_at(was->body(), field::name)) == lower;
  if (is_of_builtin
      || (!keeps_name && in.is_taken(kind, field::name, name, what.name())))
    return violated(cause::name_taken, kind, name);
  if (find_builtin(kind, what.name()))
    return violated(cause::builtin_changed, kind);
  if (!is_valid_name(kind, lower))
    return violated(cause::name_invalid, kind);
  if (name.starts_with('/') || name.starts_with("builtin/"))
    return violated(cause::name_reserved, kind);
  return std::nullopt;
}

verdict check_record(const evaluation& in, const pb::ConsulWrite::Put& what) {
  const auto& kind = what.kind();
  if (kind == acl_methods) // named by the caller, and created by an update too
    return std::nullopt;
  const auto was = in.stored.find(kind, what.name());
  if (what.is_update() && !was && !find_builtin(kind, what.name()))
    return violated(cause::missing, kind, what.name());
  if (kind == acl_bindings)
    return require_reference(in, acl_methods,
                             json_string_at(what.body(), field::auth_method));
  if (auto why = check_name(in, what, was))
    return why;
  return check_links(in, what.body());
}

// -- tokens -------------------------------------------------------------------

void erase_token(const evaluation& in, std::string_view accessor) {
  in.erase(acl_tokens, accessor);
  for (const auto& digest :
       referring_to(in, acl_secrets, field::accessor, accessor))
    in.erase(acl_secrets, digest);
}

/// Accessors are public, so none may become another token's secret.
verdict check_new_ids(const evaluation& in, const token_put& what) {
  const auto is_used = [&](std::string_view member, std::string_view digest) {
    return in.stored.find(acl_tokens, json_string_at(what.body(), member))
           || in.stored.find(acl_secrets, digest);
  };
  if (is_used("AccessorID", what.accessor_digest()))
    return violated(cause::id_in_use, acl_tokens, "AccessorID");
  if (is_used("SecretID", what.secret_digest()))
    return violated(cause::id_in_use, acl_tokens, "SecretID");
  return std::nullopt;
}

verdict check_new_token(const evaluation& in, const token_put& what) {
  if (what.mode() == token_put::BOOTSTRAP)
    if (const auto done = in.stored.find(acl_bootstrap, {}))
      return violated(cause::bootstrapped, acl_bootstrap, {},
                      done->create_index());
  if (const auto name = json_string_at(what.body(), field::auth_method);
      !name.empty()) {
    const auto method = in.stored.find(acl_methods, name);
    if (!method || method->modify_index() != what.method_index())
      return violated(cause::outdated, acl_methods);
  }
  return check_new_ids(in, what);
}

verdict check_token_update(const evaluation& in, const std::string& accessor,
                           std::string_view body) {
  const auto stored = in.stored.find(acl_tokens, accessor);
  if (!stored && accessor != anonymous_accessor)
    return violated(cause::missing, acl_tokens, accessor);
  const auto was = stored ? std::string_view(stored->body()) : "{}";
  const auto secret =
      stored ? json_string_at(was, "SecretID") : std::string(anonymous_secret);
  if (json_string_at(body, "SecretID") != secret)
    return violated(cause::secret_changed, acl_tokens);
  if ((catalog::json_member(body, "Local") == "true")
      != (catalog::json_member(was, "Local") == "true"))
    return violated(cause::locality_changed, acl_tokens, accessor);
  for (const auto kept : {field::auth_method, field::expiration})
    if (json_string_at(body, kept) != json_string_at(was, kept))
      return violated(cause::outdated, acl_tokens);
  return std::nullopt;
}

} // namespace acl_rules
} // namespace

verdict put_acl_record(const evaluation& in,
                       const pb::ConsulWrite::Put& command) {
  if (auto why = acl_rules::check_record(in, command))
    return why;
  in.put(command.kind(), command.name(), command.body());
  return std::nullopt;
}

verdict erase_acl_record(const evaluation& in,
                         const pb::ConsulWrite::Erase& command) {
  using namespace acl_rules;
  const auto& kind = command.kind();
  const auto& name = command.name();
  if (const auto* builtin = find_builtin(kind, name))
    return violated(cause::builtin_deleted, kind, builtin->name);
  if (kind == acl_tokens && name == anonymous_accessor)
    return violated(cause::builtin_deleted, kind);
  if (!in.stored.find(kind, name))
    return violated(cause::nothing_to_delete, kind);
  if (kind == acl_tokens)
    erase_token(in, name);
  else
    in.erase(kind, name);
  if (kind != acl_methods)
    return std::nullopt;
  constexpr auto by = catalog::document_field::auth_method;
  for (const auto& id : referring_to(in, acl_bindings, by, name))
    in.erase(acl_bindings, id);
  for (const auto& accessor : referring_to(in, acl_tokens, by, name))
    erase_token(in, accessor);
  return std::nullopt;
}

verdict put_token(const evaluation& in,
                  const pb::ConsulWrite::TokenPut& command) {
  using namespace acl_rules;
  const auto mode = command.mode();
  if (mode == token_put::SEED
      && in.stored.find(acl_secrets, command.secret_digest()))
    return std::nullopt;
  const auto accessor = json_string_at(command.body(), "AccessorID");
  verdict why;
  if (mode == token_put::UPDATE)
    why = check_token_update(in, accessor, command.body());
  else if (mode != token_put::SEED) // which must never lock the operator out
    why = check_new_token(in, command);
  if (!why)
    why = check_links(in, command.body());
  if (why)
    return why;
  std::string link = R"({"AccessorID":)";
  link.append(catalog::json_member(command.body(), "AccessorID"))
      .push_back('}');
  in.put(acl_secrets, command.secret_digest(), std::move(link));
  in.put(acl_tokens, accessor, command.body());
  if (mode == token_put::BOOTSTRAP || mode == token_put::SEED)
    in.put(acl_bootstrap, {}, "{}");
  return std::nullopt;
}

void erase_expired_tokens(const evaluation& in,
                          const pb::ConsulWrite::ExpiredTokens& command) {
  using namespace acl_rules;
  for (const auto& accessor : command.accessors())
    if (const auto one = in.stored.find(acl_tokens, accessor))
      // The times are UTC in one format, so text order is chronological.
      if (const auto at =
              json_string_at(one->body(), catalog::document_field::expiration);
          !at.empty() && at <= command.until())
        erase_token(in, accessor);
}

} // namespace muster::model::consul
