#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/core/base/result.hpp"
#include "protocols/dns/services.hpp"
#include "protocols/dns/zone.hpp"

/// Nacos' services as names: `service[.group[.namespace]].SUFFIX`.
namespace muster::nacos {

/// Whose metadata TXT records of one service may show.
struct metadata_access {
  bool own = true;     ///< instances registered through Nacos
  bool catalog = true; ///< instances registered through Consul
};

struct dns_settings {
  /// Each is a domain of its own, with the same names.
  std::vector<std::string> suffixes = {};
  std::uint32_t ttl = 5;
  /// Who serves it, for NS records; empty = unknown.
  std::string own_ip = {};
  /// Called for each TXT query, on any thread. Null: all metadata is shown.
  std::function<metadata_access(const service_key&)> metadata_of = {};
};

/// The zone of all suffixes, which also knows instances by their addresses.
/// `invalid_argument` if a suffix is no name.
result<std::shared_ptr<const dns::zone>>
make_dns_zone(std::shared_ptr<dns::services> known, const dns_settings& wanted);

} // namespace muster::nacos
