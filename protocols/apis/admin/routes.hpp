#pragma once

#include "protocols/frontend/routing/route.hpp"

/// Muster's own HTTP API (README.md) as one product of the listener.
namespace muster::admin {

/// Context path `/muster`. Views into static data.
common::product http_product();

struct backup_parts;

/// The routes of back-ups, below the same path. Without parts they answer 501.
common::product backup_product(std::shared_ptr<const backup_parts> parts);

} // namespace muster::admin
