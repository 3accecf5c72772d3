#pragma once

#include <optional>

#include "protocols/transport/dns/record.hpp"
#include "protocols/transport/dns/zone.hpp"

namespace muster::dns {

/// Builds a domain's SOA record and its negative responses.
struct zone_apex {
  name domain; ///< as the client spelled it
  name server; ///< in the SOA record
  soa_timers times;

  /// Returns NXDOMAIN or an empty answer, with the SOA record.
  reply nothing(const question& query, outcome code) const;
  record soa(const question& query) const;
};

/// Returns a CNAME, to be followed, for a host whose address is not known here.
reply alias(const question& query, record::time_to_live ttl, const name& host);

/// Returns the name below a domain by which SRV records refer to an address,
/// such as `0a000007.addr.DOMAIN`.
std::optional<name> address_name(const ip_address& address,
                                 std::string_view between, const name& domain);

} // namespace muster::dns
