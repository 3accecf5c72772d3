#pragma once

#include <memory>
#include <string>

#include "protocols/common/requests/route.hpp"

namespace muster::consul {

struct http_parts;

/// For a listener of its own, which must not read forms.
common::product http_product(std::shared_ptr<const http_parts> parts);

/// `consul METHOD PATH` for each route, one a line; behind tabs the right that
/// it needs, whether it blocks, and what it does otherwise than in Consul.
std::string list_routes();

} // namespace muster::consul
