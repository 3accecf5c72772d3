#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include "doors/memquorum.pb.h"
#include "protocols/apis/memquorum/context.hpp"
#include "protocols/apis/memquorum/shards.hpp"
#include "protocols/frontend/pipeline/grpc_api.hpp"
#include "protocols/transport/grpc/call.hpp"

/// Streams entries to consumer groups of MemQuorum, a key-value and stream API.
namespace muster::memquorum {

namespace wire = com::github::sydowma::memquorum;

/// A negative `partition` selects the shard of `name`. May return `not_found`.
result<std::uint32_t> shard_named(const api::node& node, std::int32_t partition,
                                  std::string_view name);

wire::Entry to_wire(stored::Entry entry);

/// Handles `PartitionService.Subscribe`.
std::shared_ptr<rpc::stream_events>
open_subscription(const std::shared_ptr<pipeline::grpc_call>& call);

} // namespace muster::memquorum
