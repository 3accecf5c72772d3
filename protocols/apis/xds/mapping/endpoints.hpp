#pragma once

#include <compare>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "actors/core/naming/view.hpp"

/// Converts a service's instances to xDS endpoints. Pure, any thread.
namespace muster::xds {

namespace wire {
class ClusterLoadAssignment;
} // namespace wire

struct locality {
  std::string region, zone, sub_zone;
  auto operator<=>(const locality&) const = default;
};

/// An instance with values that every client accepts.
struct endpoint {
  naming::hosted_ptr source;
  std::string address; ///< an IP address in its shortest form, or a host name
  bool is_host_name = false;
  bool is_healthy = true;
  std::uint32_t weight = 1;
  std::uint32_t priority = 0;
  locality place = {};
  std::uint16_t port = 0;
};

/// The enabled instances with a positive weight, each address once, sorted by
/// priority and locality. Their weights add up to less than 2^32. Describes in
/// `problems` what it had to leave out or ignore.
std::vector<endpoint> endpoints_of(const naming::service_view& service,
                                   std::vector<std::string>& problems);

/// Restores that order and that limit after priorities or weights have changed.
void normalize(std::vector<endpoint>& all);

/// Whether an instance serves gRPC on another port, as its metadata `gRPC_port`
/// says. `use_grpc_ports` changes the endpoints to those ports.
bool has_grpc_port(const endpoint& endpoint);
void use_grpc_ports(std::vector<endpoint>& all);

/// `all` is a part of the result of `endpoints_of`, in its order.
void add_endpoints(std::span<const endpoint> all,
                   wire::ClusterLoadAssignment& to);

} // namespace muster::xds
