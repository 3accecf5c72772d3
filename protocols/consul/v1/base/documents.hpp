#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "protocols/consul/v1/base/json.hpp"

/// Accesses the catalog's documents as JSON. A `sort` is a document kind.
namespace muster::consul::v1 {

/// Returns the document with `CreateIndex` and `ModifyIndex` added.
json::object shown(const catalog::document& one);
std::optional<json::object> find_document(const call& c, std::string_view sort,
                                          std::string_view name);
/// Returns the documents ordered by name.
std::vector<json::object> all_documents(const call& c, std::string_view sort);

/// Returns the documents whose `field` (a top-level `catalog::document_field`)
/// is exactly `value`, ordered by name.
std::vector<json::object> documents_with(const call& c, std::string_view sort,
                                         std::string_view field,
                                         std::string_view value);

/// A change that applies only if the documents that it names have not changed
/// since the call's snapshot.
class edit {
public:
  explicit edit(const call& c) : seen_(*c.stored) {}

  edit& put(std::string_view sort, std::string_view name, json::object body,
            std::string_view session = {});
  edit& erase(std::string_view sort, std::string_view name);
  /// Makes the change depend on one document, or on all documents of a kind.
  edit& relies_on(std::string_view sort, std::string_view name);
  edit& relies_on(std::string_view sort);
  /// The document takes a value that must be unique in an indexed `field`. This
  /// conflicts with other writes of its sort only if it lacks the value now.
  edit& claims(std::string_view sort, std::string_view name,
               std::string_view field, std::string_view value);

  pb::CatalogChange take() { return std::move(change_); }

private:
  pb::DocumentChange::Write& write(std::string_view sort,
                                   std::string_view name);

  const catalog::table_snapshot& seen_;
  pb::CatalogChange change_;
};

/// Whether `?cas=` is absent or is the document's index (0 if it is missing).
bool cas_holds(const call& c, std::string_view sort, std::string_view name);

} // namespace muster::consul::v1
