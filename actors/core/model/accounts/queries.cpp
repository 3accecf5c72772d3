#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "actors/core/model/accounts/domain.hpp"
#include "actors/core/model/accounts/tables.hpp"
#include "actors/core/model/rows.hpp"

namespace muster::model {

namespace {

constexpr std::size_t page_rows_max = 1'000;

/// The page size is at least 1, so that pagination always terminates.
std::size_t page_size(std::uint32_t asked) {
  return std::clamp<std::size_t>(asked, 1, page_rows_max);
}

} // namespace

void account_domain::query(const state_reader& state, const pb::UsersRead& what,
                           pb::Users& answer) {
  auto found =
      user_table::read(state, {}, what.from(), page_size(what.limit()));
  for (const auto& [key, record] : found.rows) {
    auto& row = *answer.add_rows();
    row.set_name(parse_name_key(key));
    row.set_source(record.source());
    row.set_create_time_ms(record.create_time_ms());
    row.set_modify_time_ms(record.modify_time_ms());
  }
  answer.set_next(std::move(found.next));
}

void account_domain::query(const state_reader& state,
                           const pb::RoleBindingsRead& what,
                           pb::RoleBindings& answer) {
  const auto limit = page_size(what.limit());
  auto found =
      what.role().empty() && !what.user().empty()
          ? role_binding_table::read_by<role_by_user>(
              state, key_codec::encode(what.user()), what.from(), limit)
          : role_binding_table::read(
              state, what.role().empty() ? "" : key_codec::encode(what.role()),
              what.from(), limit);
  for (const auto& [key, record] : found.rows) {
    auto [role, user] = parse_role_binding_key(key);
    auto& row = *answer.add_rows();
    row.set_role(std::move(role));
    row.set_user(std::move(user));
  }
  answer.set_next(std::move(found.next));
}

void account_domain::query(const state_reader& state,
                           const pb::PermissionsRead& what,
                           pb::Permissions& answer) {
  auto found = permission_table::read(
      state, what.role().empty() ? "" : key_codec::encode(what.role()),
      what.from(), page_size(what.limit()));
  for (const auto& [key, record] : found.rows) {
    auto [role, resource, action] = parse_permission_key(key);
    auto& row = *answer.add_rows();
    row.set_role(std::move(role));
    row.set_resource(std::move(resource));
    row.set_action(std::move(action));
  }
  answer.set_next(std::move(found.next));
}

void account_domain::query(const state_reader& state, const pb::RowsRead& what,
                           pb::Rows& answer) {
  read_rows(state, watched_tables, what, answer);
}

} // namespace muster::model
