#pragma once

#include <functional>

#include <caf/actor.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/host_port.hpp"
#include "actors/core/base/result.hpp"
#include "actors/runtime/peer/tls_credentials.hpp"
#include "muster/join.pb.h"

/// Sends cluster join requests to other nodes, which need not be members yet.
namespace muster::runtime {

struct join_reply {
  pb::JoinResponse response;
  /// The other node's peer receiver, for further requests.
  caf::actor receiver;
};

using join_callback = std::function<void(result<join_reply>)>;

/// `done` is called once, in a handler of `self`.
void send_join_request(caf::event_based_actor* self, const caf::actor& receiver,
                       const pb::JoinRequest& request, milliseconds timeout,
                       const join_callback& done);

/// Connects to a cluster port and sends the request. `credentials` may be null.
void probe_node(caf::event_based_actor* self, const host_port& cluster_port,
                tls_credentials_ptr credentials, const pb::JoinRequest& request,
                const join_callback& done);

} // namespace muster::runtime
