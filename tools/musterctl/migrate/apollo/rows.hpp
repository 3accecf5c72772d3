#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "muster/apollo_migration.pb.h"
#include "storage/sql/session.hpp"

/// Converts rows of Apollo's tables to records, without I/O. Columns that older
/// versions lack are empty. Invalid data throws `unreadable`.
namespace muster::ctl::apollo {

namespace ap = pb::apollo;
namespace mg = pb::apollo::migration;
using storage::sql::row;

struct unreadable {
  std::string why;
};

std::string text_at(const row& from, std::string_view column);
std::uint64_t number_at(const row& from, std::string_view column);
/// Reads a BIT or numeric column.
bool flag_at(const row& from, std::string_view column);

ap::Stamps stamps_of(const row& from);
ap::App app_of(const row& from);
ap::Definition definition_of(const row& from);
ap::AccessKey access_key_of(const row& from);
mg::Setting setting_of(const row& from);
/// The result has no roles.
pb::apollo::access::Consumer consumer_of(const row& from, const row& token);
/// Reads only the names from a row of `Namespace`.
mg::Unit namespace_named(const row& from);
ap::Item item_of(const row& from);
ap::Commit commit_of(const row& from);
/// The result has no ID and no place.
ap::Release release_of(const row& from);
std::vector<ap::GrayRule> rules_of(const row& from);

/// Maps an Apollo release ID to its ID in Muster, or to 0 if it is gone.
using release_ids = std::function<std::uint64_t(std::uint64_t)>;
ap::History history_of(const row& from, const release_ids& id_of);

/// Copies the branch's own keys from a history row to `to`. Returns false if
/// the row does not list them, as in old Apollo versions.
bool take_branch_keys(const row& history, ap::Release& to);

} // namespace muster::ctl::apollo
