#pragma once

#include <string>
#include <string_view>

#include "actors/core/catalog/table_snapshot.hpp"

/// The output of a Consul heartbeat that leaves the status of its check
/// unchanged is stored as a document, so that the service keeps its index and
/// blocking queries are not woken. Pure, any thread.
namespace muster::catalog {

/// The kind of those documents. The body is the output.
inline constexpr std::string_view check_notes = "check-note";

/// The name of a document about a check: `LENGTH:HOSTID`. The length of the
/// host's name is needed because both parts can contain any character.
inline std::string document_name_of(std::string_view host,
                                    std::string_view check_id) {
  return (std::to_string(host.size()) + ':' + model::catalog::lower(host))
      .append(check_id);
}

/// The output of the last heartbeat, unless the check was changed after it.
inline const std::string& latest_output(const table_snapshot& in,
                                        const pb::CheckRecord& check) {
  const auto* note =
      in.find_document(check_notes, document_name_of(check.host(), check.id()));
  return note && note->record.modify_index() >= check.modify_index()
             ? note->record.body()
             : check.output();
}

} // namespace muster::catalog
