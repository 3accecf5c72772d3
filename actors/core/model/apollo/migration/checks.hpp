#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "actors/core/base/result.hpp"
#include "muster/apollo_migration.pb.h"

/// Validates data imported from an Apollo installation, without reading tables.
/// `musterctl migrate` also runs these checks, to predict errors in a dry run.
namespace muster::model::apollo::migration {

namespace mg = pb::apollo::migration;

/// A unit is imported as a whole, for example an application or a namespace.
result<void> check_unit(const mg::Unit& unit);
/// A piece is a batch of a namespace's items, commits and releases.
result<void> check_piece(const mg::Piece& piece);

/// Checks the item totals of a namespace and its branch, measured by
/// `bytes_of`.
result<void> check_item_totals(std::uint64_t count, std::uint64_t bytes);
inline std::size_t bytes_of(const pb::apollo::Item& row) {
  return row.key().size() + row.value().size() + row.comment().size();
}

/// Returns the unit with only its identifying fields.
mg::Unit names_of(const mg::Unit& unit);
/// Returns a name such as `shop/default/application`. It is unique within a
/// kind, ignoring letter case.
std::string name_of(const mg::Unit& unit);

} // namespace muster::model::apollo::migration
