#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "muster/apollo_migration.pb.h"
#include "storage/sql/session.hpp"

/// Rows of Apollo's tables as records. Pure. Columns that older versions lack
/// are empty; what cannot be read is thrown as `unreadable`.
namespace muster::ctl::apollo {

namespace ap = pb::apollo;
namespace mg = pb::apollo::migration;
using storage::sql::row;

struct unreadable {
  std::string why;
};

std::string text_at(const row& from, std::string_view column);
std::uint64_t number_at(const row& from, std::string_view column);
/// Of a BIT or a number.
bool flag_at(const row& from, std::string_view column);

ap::Stamps stamps_of(const row& from);
ap::App app_of(const row& from);
ap::Definition definition_of(const row& from);
ap::AccessKey access_key_of(const row& from);
mg::Setting setting_of(const row& from);
/// Without roles.
pb::apollo::access::Consumer consumer_of(const row& from, const row& token);
/// Of a row of `Namespace`: only its names.
mg::Unit namespace_named(const row& from);
ap::Item item_of(const row& from);
ap::Commit commit_of(const row& from);
/// Without id and place.
ap::Release release_of(const row& from);
std::vector<ap::GrayRule> rules_of(const row& from);

/// Gives the id in Muster of one of Apollo's releases; 0 if it is gone.
using release_ids = std::function<std::uint64_t(std::uint64_t)>;
ap::History history_of(const row& from, const release_ids& id_of);

/// Puts the keys that a row of history names as the branch's own into `to`.
/// False: it names none, as in old versions.
bool take_branch_keys(const row& history, ap::Release& to);

} // namespace muster::ctl::apollo
