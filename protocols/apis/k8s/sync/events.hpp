#pragma once

#include <stop_token>
#include <string>
#include <vector>

#include "protocols/apis/k8s/client/api_client.hpp"

/// Shows problems of the sync where the owner of an object looks for them: in
/// `kubectl describe` and `kubectl get events`.
namespace muster::k8s {

struct event_subject {
  std::string kind; ///< of the core API group
  std::string id;   ///< `NAMESPACE/NAME`
};

struct warning_event {
  event_subject subject;
  std::vector<std::string> messages;
  wall_time time;
};

/// Fails with `unavailable` if it can be tried again. The arguments must
/// outlive the call.
boost::asio::awaitable<result<void>> create_event(api_client& client,
                                                  const warning_event& event,
                                                  std::stop_token stop);

} // namespace muster::k8s
