#pragma once

#include <string>

namespace muster::k8s {

struct api_request {
  std::string method = "GET";
  std::string path;       ///< such as `/api/v1/services`
  std::string query = {}; ///< percent-encoded
  std::string body = {};  ///< JSON
  /// If empty, a PATCH is a JSON merge patch.
  std::string content_type = {};
  std::string accept = "application/json";

  bool operator==(const api_request&) const = default;
};

} // namespace muster::k8s
