#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/md5.hpp"
#include "actors/core/model/accounts/tables.hpp"
#include "actors/core/model/apollo/access.hpp"
#include "actors/core/model/apollo/access/roles.hpp"

/// The tables of Apollo's Open API callers: consumers, user tokens and user
/// profiles. Key layouts are part of the disk format.
namespace muster::model::apollo::callers {

namespace acc = pb::apollo::access;

/// Uses a digest, so that lookup time reveals nothing about stored tokens.
inline std::string token_key(std::string_view token) {
  return plain_md5_hex(token);
}
inline index_keys token_of_consumer(std::string_view /*key*/,
                                    const acc::Consumer& row) {
  return {token_key(row.token())};
}
using consumers_by_token = lookup_index<table_id{186}, token_of_consumer>;
/// Key: `app_key`.
using consumers = table<table_id{185}, acc::Consumer, consumers_by_token>;

inline index_keys names_of_token(std::string_view /*key*/,
                                 const acc::UserToken& row) {
  return {encode("id", row.id()), encode("hash", row.hash())};
}
using token_index = lookup_index<table_id{188}, names_of_token>;
/// Key: the user, the id.
using user_tokens = table<table_id{187}, acc::UserToken, token_index>;

/// Key: the user.
using profiles = table<user_profile_table, acc::Profile>;

std::optional<acc::Consumer> consumer_with(const state_reader& state,
                                           std::string_view token);

/// Returns nullopt if Muster has no such user.
std::optional<acc::Person> person_named(const state_reader& state,
                                        const std::string& name);
/// Returns all of the user's Muster roles.
std::vector<std::string> roles_of_user(const state_reader& state,
                                       std::string_view user);
/// Marks the token as revoked if its user was deleted or changed the password.
acc::UserToken as_of_now(const state_reader& state, acc::UserToken token);

/// Whether the target of a role or query exists. A namespace without a cluster
/// exists if the application has it anywhere.
bool is_there(const state_reader& state, const ap::Place& place);

/// Returns the keys of the bindings that give users this role.
std::vector<std::string> bindings_of(const state_reader& state,
                                     const roles::role& desired);
void add_binding(work& on, const roles::role& granted, std::string_view user);
/// Does nothing if the consumer already has the role.
void add_role(acc::Consumer& to, const roles::role& granted);

} // namespace muster::model::apollo::callers
