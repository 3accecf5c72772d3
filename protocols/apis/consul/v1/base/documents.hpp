#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/apis/consul/v1/base/json.hpp"

/// Reads and writes the Consul records that are stored as JSON documents, such
/// as ACL tokens and config entries. A `sort` is a document kind.
namespace muster::consul::v1 {

/// Returns the document with `CreateIndex` and `ModifyIndex` added.
json::object shown(const catalog::document& document);
std::optional<json::object> find_document(const call& c, std::string_view sort,
                                          std::string_view name);
/// Returns the documents ordered by name.
std::vector<json::object> all_documents(const call& c, std::string_view sort);

/// Returns the documents whose `field` (a top-level `catalog::document_field`)
/// is exactly `value`, ordered by name.
std::vector<json::object> documents_with(const call& c, std::string_view sort,
                                         std::string_view field,
                                         std::string_view value);

/// Serializes a document without its indexes. Rejects an oversized one.
std::string stored_body(const call& c, std::string_view sort,
                        std::string_view name, json::object body);

/// A change of documents that have no rules. The last write wins.
class edit {
public:
  explicit edit(const call& c) : call_(c) {}

  edit& put(std::string_view sort, std::string_view name, json::object body);
  edit& erase(std::string_view sort, std::string_view name);
  /// With `?cas=`, the change applies only if the document that was written
  /// last has that index.
  edit& with_cas();

  pb::CatalogChange take() { return std::move(change_); }

private:
  pb::DocumentChange::Write& write(std::string_view sort,
                                   std::string_view name);

  const call& call_;
  pb::CatalogChange change_;
};

/// Whether `?cas=` is absent or is the document's index (0 if it is missing).
bool cas_holds(const call& c, std::string_view sort, std::string_view name);

} // namespace muster::consul::v1
