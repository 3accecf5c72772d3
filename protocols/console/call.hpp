#pragma once

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "protocols/common/requests/http_types.hpp"
#include "protocols/common/text/json.hpp"

/// Requests of the public APIs, as the page describes them. Pure, any thread.
namespace muster::console {

struct call {
  http::method verb = http::method::get;
  std::string target = {}; ///< path and query, as on the wire
  std::vector<std::pair<std::string, std::string>> headers = {};
  std::string body = {};

  /// Makes these the body.
  void set_form(const std::vector<http::request::field>& form);
};

/// `invalid_argument` with the cause for what is no call.
result<call> read_call(const common::json_value& from);
/// The member `calls`.
result<std::vector<call>> read_calls(const common::json_value& from,
                                     std::size_t count_max);

} // namespace muster::console
