#pragma once

#include <cstdint>
#include <string_view>

#include "actors/api/connection.hpp"
#include "protocols/transport/grpc/call.hpp"

/// What the server sends on a stream. Pure functions, any thread.
namespace muster::nacos::remote {

struct push_context {
  std::string_view server_ip;
  std::string_view connection_id;
  /// Config changes: the client leaves the public namespace out, so do we.
  bool blank_tenant = false;
  std::uint64_t list_stamp = 0; ///< a service's `lastRefTime`
};

rpc::message render_push(const api::push_item& item, std::uint64_t request_id,
                         const push_context& context);

rpc::message cache_question(std::string_view config, std::uint64_t request_id,
                            std::string_view server_ip);

struct lock_notification {
  std::string_view key, type, owner;
  std::string_view event; ///< `AVAILABLE` or `TIMEOUT`
};

rpc::message render_lock_notification(const lock_notification& notification,
                                      std::uint64_t request_id,
                                      std::string_view server_ip);

/// `SetupAckRequest` with what this server can do.
rpc::message setup_ack(std::string_view server_ip);

} // namespace muster::nacos::remote
