#pragma once

#include <memory>
#include <string>

#include "protocols/nacos/http/parts.hpp"

/// Nacos' views of clients. `parts` needs its `watching`.
namespace muster::nacos::clients {

/// Listeners of a config, configs of a client, and what it has cached.
common::product listeners_product(std::shared_ptr<const http_parts> parts,
                                  std::string context_path);

/// Subscribers and publishers of a service, services of a client.
common::product naming_product(std::shared_ptr<const http_parts> parts,
                               std::string context_path);

} // namespace muster::nacos::clients
