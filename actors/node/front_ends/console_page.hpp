#pragma once

#include <optional>
#include <span>

#include "actors/node/front_ends/front_end.hpp"
#include "protocols/frontend/routing/route.hpp"

namespace muster {

/// The permission that the console's user needs for a route of the node or of
/// Nacos; nullopt if pages cannot use it.
std::optional<common::permission>
reach_into_main_port(const common::route& row);

/// Builds the web console, with access to the main port's and modules' APIs.
common::product console_page(const front_end_dependencies& from,
                             std::span<const common::product> of_main_port);

} // namespace muster
