#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "protocols/base/limits/drain_count.hpp"
#include "protocols/base/limits/keyed_table.hpp"
#include "protocols/frontend/pipeline/peer_address.hpp"
#include "protocols/apis/nacos/grpc/client.hpp"

namespace muster::nacos::remote {

/// Which client is behind a transport. gRPC names a transport by its peer text
/// only; all calls of one TCP connection have the same, and a later connection
/// may get it again, so an entry goes when the client's stream ends.
///
/// Any thread. Bounded: registered clients by the node's connection limit, ids
/// given to transports without a stream by `promised_max`, oldest first out.
class registry {
public:
  /// Ids promised to transports that have not set up a client yet.
  static constexpr std::size_t promised_max = 65'536;

  registry() = default;
  registry(const registry&) = delete;

  /// `<ms>_<ip>_<port>`: stays the same until the transport's client ends, and
  /// is handed to that client; clients may ask before or after their set-up.
  std::string id_of(std::string_view peer, wall_time now);

  /// Makes `one` the client of its transport; gives back the one before.
  std::shared_ptr<client> add(std::shared_ptr<client> one);
  /// Takes `one` out unless a newer client has its place.
  void remove(const client& one);

  std::shared_ptr<client> find(std::string_view peer) const;
  std::shared_ptr<client> find_id(std::string_view connection_id) const;
  std::vector<std::shared_ptr<client>> all() const;
  std::size_t size() const { return count_.size(); }

  /// Blocks until there is no client; false if there still are after `at_most`.
  /// Only at shutdown: see `drain_count`.
  bool wait_empty(milliseconds at_most) { return count_.wait_empty(at_most); }

private:
  using client_ptr = std::shared_ptr<client>;

  /// Both are keyed by peer. `promised_` is used within callbacks of `clients_`.
  common::keyed_table<std::string, client_ptr> clients_{common::no_eviction};
  common::keyed_table<std::string, std::string> promised_{promised_max};
  common::drain_count count_;
};

using pipeline::parse_peer;

} // namespace muster::nacos::remote
