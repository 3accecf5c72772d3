#pragma once

#include <memory>
#include <string>

#include "protocols/apis/nacos/http/parts.hpp"

/// The Nacos routes that list clients. `deps->watching` must be set.
namespace muster::nacos::clients {

/// Routes for a config's listeners and for a client's configs and cache.
common::product listeners_product(std::shared_ptr<const http_parts> deps,
                                  std::string context_path);

/// Routes for a service's subscribers and publishers, and a client's services.
common::product naming_product(std::shared_ptr<const http_parts> deps,
                               std::string context_path);

} // namespace muster::nacos::clients
