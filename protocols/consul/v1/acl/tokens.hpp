#pragma once

#include <optional>

#include "protocols/consul/v1/base/documents.hpp"

namespace muster::consul::v1 {

/// Stores a token and answers with it; what it lacks of its ids is drawn.
reply store_token(const call& c, json::object one, edit with);
void erase_token(const json::object& one, edit& with);

/// Makes the management token of the settings, if it is not there.
std::optional<pb::CatalogChange> seed_tokens(const call& c);
/// Removes some of those whose time is over.
std::optional<pb::CatalogChange> reap_tokens(const call& c);

} // namespace muster::consul::v1
