#pragma once

#include <optional>

#include "protocols/apis/consul/v1/base/documents.hpp"

namespace muster::consul::v1 {

using token_put = pb::ConsulWrite::TokenPut;

/// Builds the Raft command that stores an ACL token. Missing IDs are generated.
pb::ConsulWrite token_write(const call& c, json::object object,
                            token_put::Mode mode);
/// Proposes the result of `token_write` and responds with the token.
reply store_token(const call& c, pb::ConsulWrite write);

/// Creates the configured management token if it does not exist.
std::optional<record_write> seed_tokens(const call& c);
/// Removes a batch of expired tokens.
std::optional<record_write> reap_tokens(const call& c);

} // namespace muster::consul::v1
