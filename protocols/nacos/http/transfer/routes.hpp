#pragma once

#include <memory>
#include <string>

#include "protocols/common/requests/route.hpp"
#include "protocols/nacos/http/parts.hpp"

/// Import, export, clone and validation of configs over HTTP.
namespace muster::nacos::transfer {

/// The rows of v3, for administrators and for the console.
common::product product(std::shared_ptr<const http_parts> parts,
                        std::string context_path);

/// In v1 they are told from other calls of `/v1/cs/configs` by a parameter.
/// Null: the request is none of them.
common::handler handler_v1(const http::request& request);

/// Whether it is v1's import, which has its own word for the namespace.
bool is_import_v1(const http::request& request);

} // namespace muster::nacos::transfer
