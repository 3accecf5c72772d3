#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "actors/core/model/apollo/work.hpp"
#include "actors/core/model/domain_list.hpp"
#include "muster/apollo_access.pb.h"

namespace muster::model {

/// Stores the callers of Apollo's Open API: consumers, user tokens and their
/// roles.
struct apollo_access_domain {
  static constexpr std::uint32_t number = 11;
  static constexpr std::uint32_t command_set = apollo::command_set;

  static constexpr std::size_t text_bytes_max = 512;
  /// The most entries in one list of a change.
  static constexpr int entries_max = 1'000;
  static constexpr std::size_t user_tokens_max = 100; ///< per user
  static constexpr std::uint32_t rows_max = 5'000;    ///< per response

  /// Users and their roles are stored in Muster's account tables.
  static constexpr std::array watched_tables{table_id::user,
                                             table_id::role_binding};
  using change = pb::apollo::access::Change;
  using changed = pb::apollo::access::Changed;
  using read = pb::apollo::access::Read;
  using found = pb::apollo::access::Found;
  using commands = packed_command<number, change>;
  using queries = packed_query<number, read, found>;

  static result<void> check(const change& update);
  static applied apply(const apply_step& step, const change& update);
  static void query(const state_reader& state, const read& request,
                    found& output);
};

} // namespace muster::model

namespace muster::model::apollo {

/// The built-in super administrator, who needs no account.
inline constexpr const char* built_in_user = "apollo";
inline constexpr std::string_view user_token_prefix = "apollo_pat_";

/// Validates and stores a consumer with a new ID. Rejects a name or token that
/// is already in use. Keeps the stamps of `desired`. Drops roles that are
/// unknown or refer to something that does not exist.
result<pb::apollo::access::Consumer>
make_consumer(work& on, pb::apollo::access::Consumer desired);

/// Finds a consumer by its application ID.
std::optional<pb::apollo::access::Consumer>
consumer_named(const state_reader& state, std::string_view app);

} // namespace muster::model::apollo
