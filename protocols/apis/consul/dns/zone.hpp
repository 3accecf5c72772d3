#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/result.hpp"
#include "protocols/apis/consul/dns/catalog.hpp"
#include "protocols/transport/dns/zone.hpp"

/// Consul's DNS names, such as `service.service.consul` and `host.node.consul`.
namespace muster::consul {

/// The TTLs of service answers: by name, by prefix (`web*`), and for all (`*`).
class service_ttl_rules {
public:
  /// Parses `web=10,web*=5,*=1`. Returns nullopt for invalid text.
  static std::optional<service_ttl_rules> parse(std::string_view text);
  std::uint32_t of(std::string_view service) const noexcept;

private:
  std::vector<std::pair<std::string, std::uint32_t>> rules_;
};

struct dns_settings {
  std::string domain = "consul";
  std::string other_domain = {}; ///< optional; serves the same names
  std::string datacenter = "dc1";
  service_ttl_rules services = {};
  std::uint32_t node_ttl = 0;
  std::uint32_t negative_ttl = 0; ///< for negative responses
  bool only_passing = false;
  /// The most records for clients that accept only 512 bytes.
  std::size_t small_responses_max = 3;
  /// Limits A and AAAA records on any transport. 0 means unlimited.
  std::size_t addresses_max = 0;
  bool sets_tc_flag = false;  ///< set TC when records are omitted
  std::string near_zone = {}; ///< see `frontend::dns_zones`
};

/// Returns the domain's name servers.
using server_list = std::function<std::vector<listed_node>()>;

/// A service's instances from several catalogs are merged. For a node, the
/// first catalog wins. Fails with `invalid_argument` if a domain name is
/// invalid.
result<std::shared_ptr<const dns::zone>>
make_dns_zone(std::vector<std::shared_ptr<const catalog>> catalogs,
              server_list servers, const dns_settings& settings);

} // namespace muster::consul
