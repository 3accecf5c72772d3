#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/ip_address.hpp"

/// The source of instances and nodes for the DNS names below `consul.`.
namespace muster::consul {

/// An instance that is not critical, as DNS resolves it. The views live as long
/// as its list.
struct listed_instance {
  std::optional<ip_address> address; ///< unset if it has a host name
  std::string_view host;             ///< that name
  /// Set if the address is its node's. SRV records then point to the node.
  std::string_view node;
  std::uint16_t port = 0;
  std::uint16_t weight = 1; ///< the weight for its current state
  bool warning = false;     ///< not passing, but not critical either
};

struct listed_node {
  std::string name;
  std::string address; ///< an IP address or a host name
  /// Its metadata as `key=value`, or only the value for keys that start with
  /// `rfc1035-`.
  std::vector<std::string> texts = {};
};

/// The instances of one service. Immutable.
class instance_list {
public:
  virtual ~instance_list() = default;
  virtual std::size_t size() const = 0;
  virtual listed_instance at(std::size_t i) const = 0;
  /// Ignores letter case.
  virtual bool has_tag(std::size_t i, std::string_view tag) const = 0;
  /// Returns the instance's port with this name, ignoring letter case.
  virtual std::optional<std::uint16_t>
  named_port(std::size_t /*i*/, std::string_view /*name*/) const {
    return {};
  }
  /// Returns the instance's node if that has metadata.
  virtual std::optional<listed_node> described_node(std::size_t /*i*/) const {
    return {};
  }
  /// The metadata `zone` of the instance, or else of its node.
  virtual std::string_view zone(std::size_t /*i*/) const { return {}; }
  /// Set if the instances are in another datacenter.
  virtual std::string_view datacenter() const { return {}; }
  /// A prepared query's options: the TTL of its answers, and whether their
  /// order matters.
  virtual std::optional<std::uint32_t> ttl() const { return {}; }
  virtual bool is_sorted() const { return false; }
  /// The service that a prepared query found.
  virtual std::string_view service_name() const { return {}; }
};

/// One source of services and nodes. It is called on any thread and must not
/// block. Names are those that Consul's clients use, and are case-insensitive.
class catalog {
public:
  virtual ~catalog() = default;
  /// Returns null if there is no such service.
  virtual std::shared_ptr<const instance_list>
  service(std::string_view name) const = 0;
  virtual std::optional<listed_node> node(std::string_view name) const = 0;
  virtual std::optional<listed_node>
  node_at(const ip_address& address) const = 0;
  /// Returns the services with an instance at an address that no node has.
  virtual std::vector<std::string>
  services_at(const ip_address& address) const = 0;

  /// These return a service's mesh endpoints and a prepared query's result.
  virtual std::shared_ptr<const instance_list>
  in_mesh(std::string_view /*service*/) const {
    return {};
  }
  virtual std::shared_ptr<const instance_list>
  query(std::string_view /*name*/,
        const std::optional<ip_address>& /*client_ip*/) const {
    return {};
  }
  virtual std::optional<ip_address>
  virtual_ip(std::string_view /*service*/) const {
    return {};
  }
  /// The catalog of a linked datacenter, by its name in lower case, or null.
  virtual std::shared_ptr<const catalog>
  of_datacenter(std::string_view /*name*/) const {
    return {};
  }
};

} // namespace muster::consul
