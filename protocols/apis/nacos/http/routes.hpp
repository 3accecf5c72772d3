#pragma once

#include <memory>
#include <span>
#include <string>

#include "protocols/frontend/routing/route.hpp"
#include "protocols/apis/nacos/http/parts.hpp"

/// Nacos' HTTP APIs as one product of the listener.
namespace muster::nacos {

/// Every row of this build. What has no row is answered 404, below `/v1/ns/`
/// 501, in Nacos' forms.
std::span<const common::route> http_routes() noexcept;

/// Answers for requests that reach no handler.
http::response refuse_request(const common::refusal& why,
                              const http::request& request);

/// The rows and the refusals. Without `parts` the handlers use a default one.
common::product http_product(std::shared_ptr<const http_parts> parts = {},
                             std::string context_path = "/nacos");

/// Rows that work with other parts, on the same listener behind it: with the
/// same context path, refusals and credentials.
common::product
product_beside(std::span<const common::route> those,
               std::shared_ptr<const common::product_parts> parts,
               std::string context_path);

} // namespace muster::nacos
