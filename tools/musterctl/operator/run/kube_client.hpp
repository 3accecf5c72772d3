#pragma once

#include <string>

#include <boost/json/value.hpp>

#include "protocols/apis/k8s/client/api_client.hpp"

namespace muster::k8s_operator {

/// Blocking calls to the Kubernetes API server, for one thread.
class kube_client {
public:
  kube_client(k8s::credential_source source, milliseconds timeout)
      : client_(std::move(source), system_clock()), timeout_(timeout) {}

  /// Returns the body of a success. Fails with `not_found`, and with `aborted`
  /// if the object is not in the state that the request expects.
  result<boost::json::value> call(const k8s::api_request& request);
  /// Null if the object does not exist.
  result<boost::json::value> find(const std::string& path);

private:
  k8s::api_client client_;
  milliseconds timeout_;
};

/// Writes a line with the time to standard error. Any thread.
void log_line(const std::string& text);

} // namespace muster::k8s_operator
