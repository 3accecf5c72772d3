#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/catalog/document_fields.hpp"
#include "muster/catalog.pb.h"

/// The keys of the secondary indexes in the Consul catalog's snapshot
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

namespace document_field = model::catalog::document_field;

/// `host` is in lower case.
index_entries entries_for(const std::string& host,
                          const pb::HostRecord& record);
index_entries entries_for(const std::string& host,
                          const pb::HostedServiceRecord& service);
index_entries entries_for(const std::string& host,
                          const pb::CheckRecord& check);
index_entries entries_for(const std::string& id,
                          const pb::SessionRecord& record);
index_entries entries_for(const std::string& key,
                          const pb::DocumentRecord& record);

} // namespace muster::catalog
