#pragma once

#include <string>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/typed_actor.hpp>

#include "actors/api/actors.hpp"
#include "actors/api/message_code.hpp"
#include "actors/runtime/raft/member.hpp"

/// Messages for remote partition access: a node without a replica uses a proxy
/// actor, which calls the partition server actor of a node that has one.
namespace muster::runtime {

/// Notifies the partition server that the local replica is readable, and will
/// report its changes after `from`.
struct tables_shown {
  partition_id partition;
  log_index from;
};
/// Notifies the partition server that all changes up to `upto` were reported.
struct tables_advanced {
  partition_id partition;
  log_index upto;
};
/// A proxy reports to the supervisor that its partition is usable here.
struct partition_usable {
  partition_id partition;
};
/// Notifies a proxy that the local replica is going away. It responds with
/// `done` once this node's readers and writers use the proxy.
struct stand_in {
  bool disowned = false; ///< the replica diverged, so earlier reads are void
};
/// Stands in for a partition that is not served locally (partition_proxy.hpp).
using partition_proxy_actor = api::state_actor::extend<
    caf::replies_to<api::propose>::with<model::outcome>,
    caf::replies_to<api::read_barrier>::with<log_index>,
    caf::reacts_to<replica_ready>, caf::replies_to<stand_in>::with<api::done>>;

/// Serves other nodes' proxies (partition_server.hpp).
using partition_server_actor =
    caf::typed_actor<caf::replies_to<read_partition>::with<std::string>,
                     caf::reacts_to<model::event>, caf::reacts_to<tables_shown>,
                     caf::reacts_to<tables_advanced>>;

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::tables_advanced)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::tables_shown)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::stand_in)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::partition_usable)
