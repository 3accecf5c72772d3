#pragma once

#include <string>
#include <string_view>

#include "protocols/consul/v1/base/json.hpp"

/// The auth method `jwt`. What is wrong is refused.
namespace muster::consul::v1 {

/// A method's `Config`, as it is stored.
json::object read_jwt_config(const json::value& given);

/// Gives the set of keys that the config names by a URL; empty if it holds its
/// keys itself.
slow_work fetch_keys(const call& c, const json::object& config);

/// The claims of a token that is signed, valid now, and meant for this method.
json::object verified_claims(const call& c, const json::object& config,
                             std::string_view fetched_keys,
                             std::string_view jwt);

} // namespace muster::consul::v1
