#pragma once

#include <string>
#include <vector>

#include "tools/musterctl/client/node_client.hpp"

/// What `musterctl api` does: any request, written as for curl.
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

/// The answer, to be printed; an error for a refusal, whatever its status.
result<std::string> ask_api(const api_request& wanted);

} // namespace muster::ctl
