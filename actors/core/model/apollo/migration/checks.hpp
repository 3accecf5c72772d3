#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "actors/core/base/result.hpp"
#include "muster/apollo_migration.pb.h"

/// What can be said of a migration's messages without the tables. The sender
/// asks, too, so that a dry run knows what will be refused.
namespace muster::model::apollo::migration {

namespace mg = pb::apollo::migration;

result<void> check_unit(const mg::Unit& unit);
result<void> check_piece(const mg::Piece& piece);

/// Of the items of a namespace and its branch together, each by `bytes_of`.
result<void> check_item_sums(std::uint64_t count, std::uint64_t bytes);
inline std::size_t bytes_of(const pb::apollo::Item& row) {
  return row.key().size() + row.value().size() + row.comment().size();
}

/// The unit with nothing but what tells it from others.
mg::Unit names_of(const mg::Unit& unit);
/// `shop/default/application`; with the kind, in any letter case, it is unique.
std::string name_of(const mg::Unit& unit);

} // namespace muster::model::apollo::migration
