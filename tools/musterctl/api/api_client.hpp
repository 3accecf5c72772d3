#pragma once

#include <string>
#include <vector>

#include "tools/musterctl/client/node_client.hpp"

/// Implements `musterctl api`, which sends any request, written as for curl.
namespace muster::ctl {

struct api_request {
  node_options at;
  std::string method;
  std::string target;               ///< path and query, sent as they are
  std::vector<std::string> fields;  ///< NAME=VALUE or NAME@FILE
  std::vector<std::string> headers; ///< `Name: value`
  std::string body;
  std::string body_file;
};

/// Returns the response body to print. A rejected request is an error even if
/// its status is 200.
result<std::string> ask_api(const api_request& request);

} // namespace muster::ctl
