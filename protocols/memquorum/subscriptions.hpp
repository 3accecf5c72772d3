#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

#include "doors/memquorum.pb.h"
#include "protocols/frontend/pipeline/grpc_api.hpp"
#include "protocols/grpc/call.hpp"
#include "protocols/memquorum/door.hpp"
#include "protocols/memquorum/shards.hpp"

/// Streams of entries on their way to groups of consumers.
namespace muster::memquorum {

namespace wire = com::github::sydowma::memquorum;

/// Wakes this node's subscriptions. Any thread.
class stream_news {
public:
  /// A shard's partition, and the key of the stream's row.
  using name = std::pair<partition_id, std::string>;
  using wakers = std::multimap<name, std::function<void()>>;

  /// `wake` must not block. `resource_exhausted`: there are too many.
  result<wakers::iterator> add(name stream, std::function<void()> wake);
  void remove(wakers::iterator added);

  /// As a `row_listener` for `memory_domain::streams`.
  void tell(partition_id partition, const model::row_changed& row);
  /// For the node's stop, after which subscriptions end.
  void wake_all();

private:
  std::mutex mutex_;
  wakers wakers_;
};

/// `not_found` if there is no such shard. Below zero: that of `name`.
result<std::uint32_t> shard_named(const api::node& node, std::int32_t partition,
                                  std::string_view name);

wire::Entry to_wire(stored::Entry entry);

/// Of `PartitionService.Subscribe`.
std::shared_ptr<rpc::stream_events>
open_subscription(const std::shared_ptr<pipeline::grpc_call>& call);

} // namespace muster::memquorum
