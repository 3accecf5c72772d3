#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>

#include <boost/json/value.hpp>

#include "protocols/apis/apollo/context.hpp"

/// Responses shared by the config service and the Open API.
namespace muster::apollo {

namespace json = boost::json;

/// Returns a 200 response, with an empty body if no value is given.
http::response ok();
http::response ok(const json::value& body);

/// Returns Apollo's error object with the HTTP status of the error code.
http::response respond(const error& why);
/// Returns Spring's error object, which includes the path, and adds the cause.
http::response framework_error(unsigned status, std::string_view cause,
                               const http::request& request);

/// Formats a time as `2024-01-15T10:30:00.123+0000`.
std::string date_text(std::uint64_t unix_ms);

/// Builds a product from client routes, whose handlers check access keys.
/// `shared` is null if the routes are only listed.
common::product product_of(std::span<const common::route> rows,
                           std::shared_ptr<const api_context> shared);
/// Builds a product from Open API routes, which `identify` authenticates.
common::product open_api_product(std::span<const common::route> rows,
                                 std::shared_ptr<const api_context> shared);

} // namespace muster::apollo
