#pragma once

#include <string>
#include <string_view>

#include "protocols/consul/v1/acl/resolution.hpp"

/// What tokens and roles are given: policies, roles, identities, templates.
namespace muster::consul::v1 {

inline constexpr field link_fields[] = {{"ID"}, {"Name"}};
inline constexpr field service_identity_fields[] = {{"ServiceName"},
                                                    {"Datacenters", as::texts}};
inline constexpr field node_identity_fields[] = {{"NodeName"}, {"Datacenter"}};
inline constexpr field variable_fields[] = {{"Name"}};
inline constexpr field templated_fields[] = {
    {"TemplateName"},
    {"TemplateID"},
    {"TemplateVariables", as::object, variable_fields},
    {"Datacenters", as::texts}};
/// What clients send back of what they read.
inline constexpr field echoed_fields{
    "Hash|CreateIndex|ModifyIndex|CreateTime|Namespace|Partition",
    as::anything};

/// Refuses what there is not, and links by id. `holder` is `token` or `role`.
void settle_grants(const call& c, json::object& of, const std::string& holder);

/// Links with the names of now, and without those that lead nowhere.
json::object with_links(const call& c, json::object one);

/// Whether an element of that list has that value, if one is `wanted`.
bool has_grant(const json::object& one, std::string_view list,
               std::string_view name, std::string_view wanted);

/// A sort of documents that requests name by their ids.
struct acl_resource {
  std::string_view sort;
  std::string_view word; ///< what errors call one

  reply show(const call& c, const std::optional<json::object>& one) const;
  /// That of the path; refused if there is none.
  json::object to_delete(const call& c) const;
  /// Answers with it.
  reply store(const call& c, const std::string& id, json::object one) const;
  /// Sets its `ID`: that of the path, which has to exist, or else a new one.
  std::string identify(const call& c, json::object& one,
                       const std::string& title) const;
};

} // namespace muster::consul::v1
