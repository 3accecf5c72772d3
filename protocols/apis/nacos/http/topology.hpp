#pragma once

#include <functional>
#include <memory>
#include <string>

#include "actors/api/clients.hpp"
#include "protocols/frontend/routing/route.hpp"

/// Nacos' operations on clients' streams (`core/loader`) and on how members are
/// found: a product of its own, since it works with other parts.
namespace muster::nacos {

/// What its handlers use beside the node. Made by the wiring, immutable then.
struct topology_parts final : common::product_parts {
  /// Who spreads clients over the nodes; null while it is being restarted.
  std::function<api::balancer_actor()> balancer;
  /// The clients with streams to this node; null while it takes none.
  std::function<std::shared_ptr<api::client_streams>()> clients;
  /// How members are found (`core.member.lookup.type`).
  std::string lookup = "file";
};

/// Refusals as of `http_product`, which has the same context path, comes first
/// and takes what has no row here either.
common::product topology_product(std::shared_ptr<const topology_parts> parts,
                                 std::string context_path = "/nacos");

} // namespace muster::nacos
