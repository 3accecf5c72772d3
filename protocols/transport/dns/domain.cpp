#include "protocols/transport/dns/domain.hpp"

#include <string>

namespace muster::dns {

record zone_apex::soa(const question& query) const {
  const auto mailbox = name::below("hostmaster", domain);
  return record::soa(domain, server, mailbox.value_or(domain), query.now,
                     times);
}

reply zone_apex::nothing(const question& query, outcome code) const {
  reply out{.code = code};
  out.authority.push_back(soa(query));
  return out;
}

reply alias(const question& query, record::time_to_live ttl, const name& host) {
  reply out;
  out.answers.push_back(
      record::link(record_type::cname, query.asked, ttl, host));
  if (query.type != record_type::cname)
    out.follow = host;
  out.follow_ttl = ttl;
  return out;
}

std::optional<name> address_name(const ip_address& address,
                                 std::string_view between, const name& domain) {
  return name::below(address.hex() + "." + std::string(between), domain);
}

} // namespace muster::dns
