#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

/// Kinds, indexed fields and readers of the Consul records that are stored as
/// compact JSON documents, such as ACL tokens. Pure, any thread.
namespace muster::model::catalog {

/// These names are part of the disk format.
namespace document_kind {
/// Tokens are keyed by accessor, and `acl_secrets` maps the digest of a secret
/// to its accessor.
inline constexpr std::string_view acl_tokens = "acl-token";
inline constexpr std::string_view acl_secrets = "acl-secret";
inline constexpr std::string_view acl_policies = "acl-policy";
inline constexpr std::string_view acl_roles = "acl-role";
inline constexpr std::string_view acl_methods = "acl-method";
inline constexpr std::string_view acl_bindings = "acl-binding";
inline constexpr std::string_view acl_bootstrap = "acl-bootstrap";
inline constexpr std::string_view prepared_queries = "query";
/// One config entry for each destination.
inline constexpr std::string_view intentions = "config:service-intentions";
/// Assigns an `Address` to the name of a service in the mesh.
inline constexpr std::string_view virtual_ips = "virtual-ip";
} // namespace document_kind

/// The indexed fields of documents.
namespace document_field {
/// Of ACL policies, roles and prepared queries that are not templates.
inline constexpr std::string_view name = "Name";
/// The name of a prepared query that is a template.
inline constexpr std::string_view template_name = "TemplateName";
/// Of ACL tokens and binding rules.
inline constexpr std::string_view auth_method = "AuthMethod";
/// Of ACL tokens.
inline constexpr std::string_view expiration = "ExpirationTime";
/// Of ACL secrets.
inline constexpr std::string_view accessor = "AccessorID";
/// Of virtual IPs.
inline constexpr std::string_view address = "Address";
/// Of the intentions of one destination.
inline constexpr std::string_view source_name = "Sources.Name";
inline constexpr std::string_view source_id = "Sources.LegacyID";
} // namespace document_field

/// The indexes in memory have all fields. Those in the tables have only the
/// fields that rules look up.
enum class index_place : bool { memory, tables };

/// Returns the index keys of a document: its kind, a field, that field's value
/// in lower case, and the document's key.
std::vector<std::string> field_keys(std::string_view key, std::string_view body,
                                    index_place place);
/// Returns the prefix of the index keys that have this value.
std::string field_prefix(std::string_view kind, std::string_view field,
                         std::string_view value);

/// Whether a prepared query is a template.
bool is_query_template(std::string_view body);

/// Calls `visit` for each string value of a JSON text. The path has the names
/// of the enclosing members, joined by dots; arrays add nothing to it. The text
/// is not validated.
void visit_json_strings(
    std::string_view json,
    const std::function<void(std::string_view path, std::string value)>& visit);

/// The last string at that path, or an empty one.
std::string json_string_at(std::string_view json, std::string_view path);

/// Splits an array into its elements, or an object into names and values.
std::vector<std::string_view> json_parts(std::string_view json);
/// Returns the JSON text of an object's member, or an empty view.
std::string_view json_member(std::string_view json, std::string_view name);

} // namespace muster::model::catalog
