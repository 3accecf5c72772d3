#pragma once

#include <optional>
#include <string_view>

#include "protocols/consul/v1/base/json.hpp"
#include "protocols/consul/v1/services/selection.hpp"

/// Prepared queries.
namespace muster::consul::v1 {

/// By id, by name, or made of the template with the longest name that fits.
std::optional<json::object> find_query(const call& c, std::string_view name);

/// What it finds, by its own token if it has one: shuffled, and then the
/// nearest first if it or `near` names a node.
instances run_query(call& c, const json::object& query, std::string_view near);

} // namespace muster::consul::v1
