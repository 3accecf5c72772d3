#pragma once

#include <optional>

#include "protocols/consul/v1/base/documents.hpp"

namespace muster::consul::v1 {

/// Stores a token and responds with it. Missing IDs are generated.
reply store_token(const call& c, json::object one, edit with);
void erase_token(const json::object& one, edit& with);

/// Creates the configured management token if it does not exist.
std::optional<pb::CatalogChange> seed_tokens(const call& c);
/// Removes a batch of expired tokens.
std::optional<pb::CatalogChange> reap_tokens(const call& c);

} // namespace muster::consul::v1
