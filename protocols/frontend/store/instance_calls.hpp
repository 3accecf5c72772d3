#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/naming/view.hpp"
#include "protocols/frontend/store/node_calls.hpp"

/// Registers, renews and removes instances for clients without a connection.
/// The functions run on a thread with an actor bridge and never throw.
///
/// `client` identifies the registrant: equal strings mean the same client.
namespace muster::common {

/// Returns this node's view of the service, or null if it is unknown.
naming::service_view_ptr view_of(const api::node& node, const key_view& key);

/// Fails with `invalid_argument` if only another datacenter has an instance at
/// this address, because no change that is made here would affect it.
result<void> check_not_remote(const api::node& node, const key_view& key,
                              std::string_view ip, std::uint16_t port);

/// Completes once this node's readers see the instance. Fails with
/// `failed_precondition` if the service has instances of the other kind.
awaitable<result<void>> register_instance(call_scope by, service_key key,
                                          std::string client,
                                          naming::instance instance);

/// An instance's address and kind.
struct instance_at {
  std::string_view ip;
  std::uint16_t port = 0;
  bool ephemeral = true;
};
/// Succeeds if the instance does not exist.
awaitable<result<void>> remove_instance(call_scope by, service_key key,
                                        std::string client, instance_at where);

/// Records a heartbeat. If the client is unknown, registers `full` if given.
awaitable<result<api::beat_answer>>
beat_instance(call_scope by, service_key key, std::string client,
              std::optional<naming::instance> full);

} // namespace muster::common
