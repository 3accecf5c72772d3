#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>

#include "actors/core/base/ip_address.hpp"
#include "protocols/transport/dns/name.hpp"

struct ldns_struct_rr;

namespace muster::dns {

/// The DNS record types that are served or queried, with their wire values.
enum class record_type : std::uint16_t {
  a = 1,
  ns = 2,
  cname = 5,
  soa = 6,
  ptr = 12,
  hinfo = 13,
  txt = 16,
  aaaa = 28,
  srv = 33,
  opt = 41,
  ixfr = 251,
  axfr = 252,
  any = 255,
};

/// The timers of an SOA record, in seconds.
struct soa_timers {
  std::uint32_t refresh = 3600;
  std::uint32_t retry = 600;
  std::uint32_t expire = 86400;
  std::uint32_t minimum = 0; ///< the TTL of negative responses
};

/// One resource record of class IN, held by ldns. It is move-only.
class record {
public:
  using time_to_live = std::uint32_t; ///< seconds

  /// Builds an A or AAAA record, depending on the address.
  static record address(const name& owner, time_to_live ttl,
                        const ip_address& is);
  static record srv(const name& owner, time_to_live ttl, std::uint16_t priority,
                    std::uint16_t weight, std::uint16_t port,
                    const name& target);
  /// Each text becomes one TXT string, or several if it exceeds 255 bytes.
  static record txt(const name& owner, time_to_live ttl,
                    std::span<const std::string> texts);
  /// CNAME, NS or PTR.
  static record link(record_type type, const name& owner, time_to_live ttl,
                     const name& target);
  static record soa(const name& owner, const name& server, const name& mailbox,
                    std::uint32_t serial, const soa_timers& times);
  /// The minimal response to ANY from RFC 8482.
  static record minimal_any(const name& owner, time_to_live ttl);
  /// Takes ownership of a record from ldns.
  explicit record(ldns_struct_rr* made) : rr_(made) {}

  const ldns_struct_rr* get() const noexcept { return rr_.get(); }
  /// Transfers ownership to the caller.
  ldns_struct_rr* release() noexcept { return rr_.release(); }

private:
  struct deleter {
    void operator()(ldns_struct_rr* what) const;
  };
  std::unique_ptr<ldns_struct_rr, deleter> rr_;
};

} // namespace muster::dns
