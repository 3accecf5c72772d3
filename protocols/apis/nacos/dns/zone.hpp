#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/core/base/result.hpp"
#include "protocols/transport/dns/services.hpp"
#include "protocols/transport/dns/zone.hpp"

/// Serves Nacos services as DNS names: `service[.group[.namespace]].SUFFIX`.
namespace muster::nacos {

/// Which instances' metadata a service's TXT records are allowed to show.
struct metadata_access {
  bool own = true;     ///< instances registered through Nacos
  bool catalog = true; ///< instances registered through Consul
};

struct dns_settings {
  /// Each suffix is a separate domain with the same names.
  std::vector<std::string> suffixes = {};
  std::uint32_t ttl = 5;
  /// This server's address for NS records, or empty if it is unknown.
  std::string own_ip = {};
  /// Called for each TXT query, on any thread. If null, all metadata is shown.
  std::function<metadata_access(const service_key&)> metadata_of = {};
  std::string near_zone = {}; ///< see `frontend::dns_zones`
  /// The largest UDP response, even if the client accepts more.
  std::size_t datagram_max = 1'232;
};

/// Creates one zone for all suffixes, which also serves reverse lookups of
/// instances. Fails with `invalid_argument` if a suffix is not a valid name.
result<std::shared_ptr<const dns::zone>>
make_dns_zone(std::shared_ptr<dns::services> known,
              const dns_settings& settings);

} // namespace muster::nacos
