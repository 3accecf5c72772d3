#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "actors/core/model/apollo/access.hpp"
#include "actors/core/permissions/apollo.hpp"
#include "protocols/apis/apollo/open_api/operation.hpp"

/// Apollo Open API routes for permissions, consumers, users, tokens and audits.
namespace muster::apollo {

/// Must precede the namespace routes, because some of those match these paths.
std::span<const common::route> permission_routes();
/// The routes for consumers and users.
std::span<const common::route> caller_routes();
std::span<const common::route> user_token_routes();
std::span<const common::route> audit_routes();

using access_domain = model::apollo_access_domain;

json::object person_view(const acc::Person& row);

/// Fails with 400 unless `name` is valid for an application or its parts.
inline std::string valid_name(call& in, std::string name) {
  in.require(model::apollo::is_name(name),
             "'" + name
                 + "' is not a valid name: use only digits, letters and - _ .");
  return name;
}

/// Returns a required query parameter, trimmed.
std::string name_in_query(call& in, std::string_view name);

/// Parses `20260131100000`, ISO 8601, `2026-01-31 10:00:00.0` or milliseconds,
/// as UTC unless a zone is given. Returns nothing if `text` is empty.
std::optional<std::uint64_t>
parse_timestamp_param(call& in, std::string_view name, std::string_view text);

inline std::uint64_t now_of(const call& in) {
  return static_cast<std::uint64_t>(to_unix_ms(in.node.time().wall()));
}

} // namespace muster::apollo
