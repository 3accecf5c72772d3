#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>

#include <boost/json/value.hpp>

#include "protocols/apollo/door.hpp"

/// What the config service and the Open API answer alike.
namespace muster::apollo {

namespace json = boost::json;

/// 200; without a value the body is empty.
http::response ok();
http::response ok(const json::value& body);

/// Apollo's own error object, with the status that belongs to the code.
http::response respond(const error& why);
/// Spring's, which has the path; Muster's has the cause, too.
http::response framework_error(unsigned status, std::string_view cause,
                               const http::request& request);

/// `2024-01-15T10:30:00.123+0000`
std::string date_text(std::uint64_t unix_ms);

/// `shared` is null where routes are only listed. The rows are those of
/// clients, whose handlers check access keys.
common::product product_of(std::span<const common::route> rows,
                           std::shared_ptr<const door> shared);
/// The same for rows of the Open API, which `identify` authenticates.
common::product open_api_product(std::span<const common::route> rows,
                                 std::shared_ptr<const door> shared);

} // namespace muster::apollo
