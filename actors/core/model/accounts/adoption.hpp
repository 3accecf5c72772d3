#pragma once

#include <string>

#include "actors/core/base/result.hpp"
#include "muster/command.pb.h"

/// Validates the adoption of a user from an identity provider (LDAP, OIDC).
namespace muster::model {

/// Returns the error with which the state machine would reject the adoption:
/// `not_found` or `already_exists`. `source` is the source of the existing user
/// with that name, or null if there is no such user.
result<void> check_adoption(const pb::UserAdopt& command,
                            const std::string* source);

} // namespace muster::model
