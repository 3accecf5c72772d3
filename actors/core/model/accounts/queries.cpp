#include <algorithm>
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

void account_domain::query(const state_reader& state,
                           const pb::UsersRead& request, pb::Users& output) {
  auto found =
      user_table::read(state, {}, request.from(), page_size(request.limit()));
  for (const auto& [key, record] : found.rows) {
    auto& row = *output.add_rows();
    row.set_name(parse_name_key(key));
    row.set_source(record.source());
    row.set_create_time_ms(record.create_time_ms());
    row.set_modify_time_ms(record.modify_time_ms());
  }
  output.set_next(std::move(found.next));
}

void account_domain::query(const state_reader& state,
                           const pb::RoleBindingsRead& request,
                           pb::RoleBindings& output) {
  const auto limit = page_size(request.limit());
  auto found =
      request.role().empty() && !request.user().empty()
          ? role_binding_table::read_by<role_by_user>(
              state, key_codec::encode(request.user()), request.from(), limit)
          : role_binding_table::read(
              state,
              request.role().empty() ? "" : key_codec::encode(request.role()),
              request.from(), limit);
  for (const auto& [key, record] : found.rows) {
    auto [role, user] = parse_role_binding_key(key);
    auto& row = *output.add_rows();
    row.set_role(std::move(role));
    row.set_user(std::move(user));
  }
  output.set_next(std::move(found.next));
}

void account_domain::query(const state_reader& state,
                           const pb::PermissionsRead& request,
                           pb::Permissions& output) {
  auto found = permission_table::read(
      state, request.role().empty() ? "" : key_codec::encode(request.role()),
      request.from(), page_size(request.limit()));
  for (const auto& [key, record] : found.rows) {
    auto [role, resource, action] = parse_permission_key(key);
    auto& row = *output.add_rows();
    row.set_role(std::move(role));
    row.set_resource(std::move(resource));
    row.set_action(std::move(action));
  }
  output.set_next(std::move(found.next));
}

void account_domain::query(const state_reader& state,
                           const pb::RowsRead& request, pb::Rows& output) {
  read_rows(state, watched_tables, request, output);
}

} // namespace muster::model
