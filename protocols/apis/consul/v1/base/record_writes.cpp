#include "protocols/apis/consul/v1/base/record_writes.hpp"

#include <utility>

#include "actors/core/catalog/rule_check.hpp"
#include "protocols/apis/consul/v1/base/documents.hpp"
#include "protocols/apis/consul/v1/base/lengths.hpp"

namespace muster::consul::v1 {

namespace {

using model::consul::violation;

/// Consul's error text, apart from those that do not have the status 500.
std::string violation_text(const violation& why) {
  using cause = violation::cause;
  const auto word = acl_word(why.kind);
  const bool is_policy = why.kind == acl_policies;
  const std::string title = is_policy ? "Policy" : "Role";
  const auto invalid = "Invalid " + title + ": ";
  switch (why.what) {
  case cause::missing:
    return "cannot find " + word + ' ' + why.subject;
  case cause::missing_reference:
    return why.kind == acl_methods
               ? "cannot find auth method with name " + quote(why.subject)
               : "No such ACL " + word + " with ID " + quote(why.subject);
  case cause::missing_session:
    return "raft apply failed: invalid session \"" + why.subject + '"';
  case cause::builtin_changed:
    return "Changing a builtin policy is not permitted";
  case cause::builtin_deleted:
    return "Delete operation not permitted on the "
           + (is_policy ? "builtin " + why.subject : "anonymous") + ' ' + word;
  case cause::name_missing:
    return invalid + "no Name is set";
  case cause::name_invalid:
    return invalid + "invalid Name. Only alphanumeric characters, "
           + (is_policy ? "a single '/', " : "") + "'-' and '_' are allowed";
  case cause::name_reserved:
    return invalid
           + "invalid Name. Names cannot be prefixed with '/' or 'builtin/'";
  case cause::name_taken:
    return why.kind == prepared_queries
               ? "raft apply failed: name '" + why.subject
                     + "' aliases an existing query name"
               : invalid + "A " + title + " with Name " + quote(why.subject)
                     + " already exists";
  case cause::id_in_use:
    return "Invalid Token: " + why.subject + " is already in use";
  case cause::secret_changed:
    return "Changing a token's SecretID is not permitted";
  case cause::locality_changed:
    return "Cannot toggle local mode of " + why.subject;
  case cause::duplicate_source:
    return "Sources[" + std::to_string(why.number) + "] defines "
           + quote(why.subject) + " more than once";
  default:
    return why.kind + " was modified concurrently; try again";
  }
}

[[noreturn]] void refuse_violation(const violation& why) {
  if (why.what == violation::cause::nothing_to_delete)
    refuse(404, "Cannot find " + acl_word(why.kind) + " to delete");
  if (why.what == violation::cause::bootstrapped)
    refuse(403,
           "Permission denied: ACL bootstrap no longer allowed (reset index: "
               + std::to_string(why.number) + ')');
  if (why.what == violation::cause::too_large)
    limit_count("The entry", why.number, record_bytes_max, "bytes");
  refuse(500, violation_text(why));
}

} // namespace

pb::ConsulWrite put_of(const call& c, std::string_view sort,
                       std::string_view name, json::object body,
                       bool is_update) {
  pb::ConsulWrite out;
  auto& put = *out.mutable_put();
  put.set_kind(std::string(sort));
  put.set_name(std::string(name));
  put.set_body(stored_body(c, sort, name, std::move(body)));
  put.set_is_update(is_update);
  return out;
}

pb::ConsulWrite erase_of(std::string_view sort, std::string_view name) {
  pb::ConsulWrite out;
  out.mutable_erase()->set_kind(std::string(sort));
  out.mutable_erase()->set_name(std::string(name));
  return out;
}

record_write checked(const call& c, pb::ConsulWrite command) {
  auto preview = catalog::check_rules(*c.stored, command);
  if (!preview)
    refuse_violation(preview.error());
  return {std::move(command), std::move(*preview)};
}

reply after(record_write write, std::function<reply(call&)> then) {
  auto out = after(pb::CatalogChange{}, std::move(then));
  out.effect = std::move(write);
  return out;
}

reply after(record_write write, reply fixed) {
  return after(std::move(write),
               [said = std::move(fixed)](call&) { return said; });
}

std::string acl_word(std::string_view sort) {
  return sort == acl_methods    ? "auth method"
         : sort == acl_bindings ? "binding rule"
                                : std::string(sort.substr(sort.find('-') + 1));
}

} // namespace muster::consul::v1
