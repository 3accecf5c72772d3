#pragma once

#include <string>
#include <string_view>

#include "protocols/apis/consul/v1/acl/resolution.hpp"

/// Shared by Consul's ACL routes: the grants of tokens and roles (policies,
/// roles, identities and templates), and the storage of ACL records.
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
/// Read-only fields that clients send back from earlier responses.
inline constexpr field echoed_fields{
    "Hash|CreateIndex|ModifyIndex|CreateTime|Namespace|Partition",
    as::anything};

/// Resolves links by name to IDs, and validates the other grants. `holder` is
/// `token` or `role`.
void resolve_grants(const call& c, json::object& of, const std::string& holder);

/// Updates the names in the links, and drops dangling links.
json::object with_links(const call& c, json::object object);

/// A filter for list requests: whether an element of `list` has `requested` as
/// its member `name`. An empty filter matches everything.
bool has_grant(const json::object& object, std::string_view list,
               std::string_view name, std::string_view requested);

/// Reads, stores and deletes one kind of ACL record, by ID.
struct acl_resource {
  std::string_view sort; ///< the kind, such as policies

  reply show(const call& c, const std::optional<json::object>& object) const;
  /// Deletes the document that the path names.
  reply erase(const call& c) const;
  /// Stores the document and responds with it.
  reply store(const call& c, const std::string& id, json::object object) const;
  /// Sets `ID` to the one in the path, or else to a new one.
  std::string identify(const call& c, json::object& object,
                       const std::string& title) const;
};

} // namespace muster::consul::v1
