#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <random>
#include <vector>

#include "actors/core/base/ip_address.hpp"
#include "protocols/transport/dns/name.hpp"
#include "protocols/transport/dns/record.hpp"

/// The interface through which APIs such as Nacos and Consul serve DNS names.
namespace muster::dns {

/// Response codes, with their wire values.
enum class outcome : std::uint8_t {
  done = 0,
  malformed = 1,
  failed = 2,
  no_such_name = 3,
  not_implemented = 4,
  refused = 5,
};

/// The random generator that orders answers. Each thread has its own.
using random_engine = std::mt19937_64;

/// A question as zones see it. Its references are valid until it is answered.
struct question {
  const name& asked;
  record_type type;
  /// True for UDP with a 512-byte limit, as for clients without EDNS.
  bool is_small = false;
  /// The most answer records that can fit.
  std::size_t answers_max = 1;
  std::uint32_t now = 0; ///< Unix time in seconds, for serial numbers
  random_engine& order;
  /// The client's address, or the subnet that a resolver sent (RFC 7871).
  std::optional<ip_address> from = {};

  bool wants(record_type one) const noexcept {
    return type == one || type == record_type::any;
  }
};

/// A zone's reply. Without answers, `authority` has the zone's SOA if resolvers
/// may cache the result.
struct reply {
  /// An additional record. It is dropped if its answer does not fit.
  struct additional_record {
    record what;
    std::size_t of; ///< index in `answers`; if beyond, for the whole reply
  };
  static constexpr std::size_t of_all = SIZE_MAX;

  outcome code = outcome::done;
  std::vector<record> answers = {};
  std::vector<record> authority = {};
  std::vector<additional_record> additional = {};
  /// There are more answers than these.
  bool left_out = false;
  /// Whether omitted answers set the TC flag, so that clients retry over TCP.
  bool sets_truncated_flag = true;
  /// The reply may depend on `question::from`, so resolvers cache it only for
  /// that network.
  bool is_client_specific = false;
  /// The largest datagram, even if the client accepts more. The default is the
  /// most that UDP can carry over IPv4.
  std::size_t datagram_max = 65'507;
  /// Set if the last answer is an alias to a name outside all zones. Upstream
  /// resolvers, if there are any, resolve it, and their records get
  /// `follow_ttl`.
  std::optional<name> follow = {};
  record::time_to_live follow_ttl = 0;

  /// An SRV target outside all zones. If there are other resolvers, the
  /// addresses that they return are added to `additional` with `follow_ttl`.
  struct external_target {
    name host;
    std::size_t of; ///< index in `answers`
  };
  std::vector<external_target> external_targets = {};
};

/// The DNS names of one API. It is called on any thread and must not block.
class zone {
public:
  virtual ~zone() = default;
  /// The product's name in metrics, such as "nacos".
  virtual std::string_view product() const noexcept = 0;
  /// Whether `queried` belongs to this zone, judging by the name alone.
  virtual bool covers(const name& queried) const = 0;
  /// Returns nullopt if the name is unknown here but another source may know
  /// it, as with reverse lookups.
  virtual std::optional<reply> answer(const question& query) const = 0;
  /// Returns the NXDOMAIN reply for when there is no other source to ask.
  virtual reply none(const question& query) const = 0;
};

} // namespace muster::dns
