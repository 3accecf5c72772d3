#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "muster/catalog.pb.h"

/// The keys of the secondary indexes in the catalog's snapshot
/// (table_snapshot.hpp). They are derived from the rows and exist only in
/// memory. Pure, any thread.
namespace muster::catalog {

/// An index key, and the row that it leads to.
struct index_entry {
  std::string name;
  std::string row;     ///< the name of a host, a session or a document
  std::string id = {}; ///< of a service on that host
};
using index_entries = std::vector<index_entry>;

/// The first part of a key. The other parts are encoded by `key_codec`.
namespace index_by {
inline constexpr std::string_view host_id = "i";       // ID, not encoded
inline constexpr std::string_view host_address = "a";  // address
inline constexpr std::string_view agent_service = "s"; // service ID
inline constexpr std::string_view agent_check = "c";   // check ID
inline constexpr std::string_view address = "e";       // address, name, ID
inline constexpr std::string_view sidecar = "p";       // host, service ID
inline constexpr std::string_view mesh_name = "m";     // name in the mesh
inline constexpr std::string_view session_host = "h";  // host
inline constexpr std::string_view session_check = "n"; // host, check ID
inline constexpr std::string_view field = "f";         // kind, field, value
} // namespace index_by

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
/// Of the intentions of one destination.
inline constexpr std::string_view source_name = "Sources.Name";
inline constexpr std::string_view source_id = "Sources.LegacyID";
} // namespace document_field

/// `host` is in lower case.
index_entries entries_for(const std::string& host, const pb::HostRecord& one);
index_entries entries_for(const std::string& host,
                          const pb::HostedServiceRecord& one);
index_entries entries_for(const std::string& host, const pb::CheckRecord& one);
index_entries entries_for(const std::string& id, const pb::SessionRecord& one);
index_entries entries_for(const std::string& key,
                          const pb::DocumentRecord& one);

/// Calls `visit` for each string value of a JSON text. The path has the names
/// of the enclosing members, joined by dots; arrays add nothing to it. The text
/// is not validated.
void visit_json_strings(
    std::string_view json,
    const std::function<void(std::string_view path, std::string value)>& visit);

/// The last string at that path, or an empty one.
std::string json_string_at(std::string_view json, std::string_view path);

} // namespace muster::catalog
