#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "protocols/consul/v1/base/json.hpp"

/// The catalog's documents, as JSON. A `sort` is the kind of some.
namespace muster::consul::v1 {

/// With `CreateIndex` and `ModifyIndex`.
json::object shown(const catalog::document& one);
std::optional<json::object> find_document(const call& c, std::string_view sort,
                                          std::string_view name);
/// In the order of their names.
std::vector<json::object> all_documents(const call& c, std::string_view sort);

/// Those whose `field` (a `catalog::document_field` at the top level) is
/// exactly `value`, in the order of their names.
std::vector<json::object> documents_with(const call& c, std::string_view sort,
                                         std::string_view field,
                                         std::string_view value);

/// A change that counts only if the documents that it names are still as the
/// call shows them.
class edit {
public:
  explicit edit(const call& c) : seen_(*c.stored) {}

  edit& put(std::string_view sort, std::string_view name, json::object body,
            std::string_view session = {});
  edit& erase(std::string_view sort, std::string_view name);
  /// It was decided by that one, or by all of that sort.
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

  const catalog::book& seen_;
  pb::CatalogChange change_;
};

/// Whether `?cas=` is absent, or the index of that document (0: of none).
bool cas_holds(const call& c, std::string_view sort, std::string_view name);

} // namespace muster::consul::v1
