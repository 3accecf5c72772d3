#pragma once

#include <memory>
#include <string>

#include "protocols/apis/nacos/http/parts.hpp"
#include "protocols/frontend/routing/route.hpp"

/// Import, export, clone and validation of configs over HTTP.
namespace muster::nacos::transfer {

/// The v3 admin and console routes.
common::product product(std::shared_ptr<const http_parts> deps,
                        std::string context_path);

/// In v1, a parameter distinguishes these calls from others to
/// `/v1/cs/configs`. Returns null if the request is not one of them.
common::handler handler_v1(const http::request& request);

/// Whether this is a v1 import, whose namespace parameter has its own name.
bool is_import_v1(const http::request& request);

} // namespace muster::nacos::transfer
