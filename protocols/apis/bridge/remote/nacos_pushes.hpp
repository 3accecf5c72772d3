#pragma once

#include "protocols/apis/bridge/remote/nacos_adapter.hpp"
#include "protocols/apis/bridge/rules/nacos_format.hpp"

namespace muster::bridge {

/// What a push session reports. A push omits disabled instances, and may report
/// false health.
class push_receiver {
public:
  virtual ~push_receiver() = default;
  /// `info` is Nacos' `serviceInfo`. It is null if the push may be about a
  /// service of the same name in another namespace.
  virtual void on_push(const service_key& key, const common::json_value* info,
                       bool is_first) = 0;
};

/// Subscribes over gRPC to all of `services`, also to those added later, and
/// reports each push until the connection ends or the client uses another
/// server. `is_complete` says whether Nacos has accepted all subscriptions so
/// far.
async<void> receive_pushes(nacos_client& client,
                           const nacos_format::service_counts& services,
                           push_receiver& receiver, bool& is_complete);

} // namespace muster::bridge
