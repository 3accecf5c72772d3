#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/dns/address.hpp"

/// Where the names below `consul.` get their instances and nodes from.
namespace muster::consul {

/// An instance that is not critical, as names lead to it. Views live as long as
/// its list.
struct listed_instance {
  std::optional<dns::ip_address> address; ///< none: it has a host's name
  std::string_view host;                  ///< that name
  /// Set if the address is that of its node: SRV records then lead there.
  std::string_view node;
  std::uint16_t port = 0;
  std::uint16_t weight = 1; ///< for the state it is in
  bool warning = false;     ///< it passes no more, but is not critical yet
};

struct listed_node {
  std::string name;
  std::string address; ///< an IP address or a host's name
  /// Its metadata: `key=value`, or the value alone of keys that begin with
  /// `rfc1035-`.
  std::vector<std::string> texts = {};
};

/// The instances of one service. Immutable.
class instance_list {
public:
  virtual ~instance_list() = default;
  virtual std::size_t size() const = 0;
  virtual listed_instance at(std::size_t i) const = 0;
  /// Without regard to letter case.
  virtual bool has_tag(std::size_t i, std::string_view tag) const = 0;
  /// Its node, if that has metadata.
  virtual std::optional<listed_node> described_node(std::size_t /*i*/) const {
    return {};
  }
  /// What a prepared query says: how long its answers may be kept, and whether
  /// their order matters.
  virtual std::optional<std::uint32_t> ttl() const { return {}; }
  virtual bool is_sorted() const { return false; }
  /// The service that it has found.
  virtual std::string_view service_name() const { return {}; }
};

/// One source of services and nodes. Any thread; must not wait. Names are those
/// that Consul's clients use, compared without regard to letter case.
class catalog {
public:
  virtual ~catalog() = default;
  /// Null: there is no such service.
  virtual std::shared_ptr<const instance_list>
  service(std::string_view name) const = 0;
  virtual std::optional<listed_node> node(std::string_view name) const = 0;
  virtual std::optional<listed_node>
  node_at(const dns::ip_address& address) const = 0;
  /// Services with an instance at that address, which is no node's.
  virtual std::vector<std::string>
  services_at(const dns::ip_address& address) const = 0;

  /// What stands for a service in a mesh, and what a prepared query finds.
  virtual std::shared_ptr<const instance_list>
  in_mesh(std::string_view /*service*/) const {
    return {};
  }
  virtual std::shared_ptr<const instance_list>
  query(std::string_view /*name*/,
        const std::optional<dns::ip_address>& /*asker*/) const {
    return {};
  }
  virtual std::optional<dns::ip_address>
  virtual_ip(std::string_view /*service*/) const {
    return {};
  }
};

} // namespace muster::consul
