#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/apis/xds/rules/rules.hpp"
#include "protocols/base/fields/strict_field.hpp"

/// Helpers for parsing Istio's and Consul's traffic rules. One invalid route
/// makes Envoy reject the routes of all services, so every check here is at
/// least as strict as Envoy's. Pure, any thread.
namespace muster::xds {

inline constexpr std::uint32_t ring_size_max = 65'536;

/// Whether it can be the name of a header or a cookie.
bool is_token(std::string_view name) noexcept;
/// Returns `name` in lower case. `at` is for the error.
std::string checked_header_name(const strict_field& at, std::string_view name);
std::string checked_subset_name(const strict_field& at, std::string_view name);
/// The name of a query parameter or a cookie.
std::string checked_token(const strict_field& at, std::string_view name);

text_match read_match(text_match::kind how, const strict_field& value);
/// Reads the one of the alternatives that is present.
std::optional<text_match> read_one_match(
    const strict_field& in,
    std::initializer_list<std::pair<std::string_view, text_match::kind>> names);
header_edits read_header_edits(const strict_field& set, const strict_field& add,
                               const strict_field& remove,
                               std::vector<std::string>& warnings);
/// `condition` is one of Envoy's names or an HTTP status code.
void add_retry_condition(const strict_field& at, std::string_view condition,
                         retry_policy& to);
/// Drops targets without a share, and makes the other shares add up to 1.
void normalize_shares(const strict_field& at, std::vector<target>& targets);

} // namespace muster::xds
