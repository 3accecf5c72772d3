#pragma once

#include <functional>
#include <string_view>

#include "protocols/apis/consul/v1/base/json.hpp"

/// The `jwt` auth method. Its functions throw `refused` for invalid input.
namespace muster::consul::v1 {

/// Returns a method's `Config` in its stored form.
json::object read_jwt_config(const json::value& input);

using keys_handler = std::function<reply(call&, std::string_view keys)>;

/// Downloads the key set from the config's URL and passes it to `then`. If the
/// config contains its keys, calls `then` at once with an empty string.
reply with_keys(call& c, const json::object& config, const keys_handler& then);

/// Checks a token's signature, validity and audience, and returns its claims.
json::object verified_claims(const call& c, const json::object& config,
                             std::string_view fetched_keys,
                             std::string_view jwt);

} // namespace muster::consul::v1
