#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "protocols/consul/v1/base/json.hpp"

/// The auth method `jwt`. What is wrong is refused.
namespace muster::consul::v1 {

/// A method's `Config`, as it is stored.
json::object read_jwt_config(const json::value& given);

using keys_handler = std::function<reply(call&, std::string_view keys)>;

/// Calls `then` with the key set that the config names by a URL, once it is
/// downloaded; at once and with an empty text if the config holds its keys.
reply with_keys(call& c, const json::object& config, const keys_handler& then);

/// The claims of a token that is signed, valid now, and meant for this method.
json::object verified_claims(const call& c, const json::object& config,
                             std::string_view fetched_keys,
                             std::string_view jwt);

} // namespace muster::consul::v1
