#pragma once

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "protocols/base/http/http_types.hpp"
#include "protocols/base/text/json.hpp"

/// An API request that the web console's page asks the server to relay. It is a
/// plain value, and the functions below are pure and can run on any thread.
namespace muster::console {

struct call {
  http::method verb = http::method::get;
  std::string target = {}; ///< path and query, as on the wire
  std::vector<std::pair<std::string, std::string>> headers = {};
  std::string body = {};

  /// Sets the body to this form.
  void set_form(const std::vector<http::request::field>& form);
};

/// Fails with `invalid_argument` and the cause if the JSON is not a valid call.
result<call> read_call(const common::json_value& from);
/// Reads the member `calls`.
result<std::vector<call>> read_calls(const common::json_value& from,
                                     std::size_t count_max);

} // namespace muster::console
