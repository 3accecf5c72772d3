#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "protocols/dns/address.hpp"
#include "protocols/dns/name.hpp"
#include "protocols/dns/record.hpp"

/// What the server asks, and what products answer.
namespace muster::dns {

/// Numbers as in messages.
enum class outcome : std::uint8_t {
  done = 0,
  malformed = 1,
  failed = 2,
  no_such_name = 3,
  not_implemented = 4,
  refused = 5,
};

/// Where answers get their order from; each thread has its own.
using chance = std::mt19937_64;

/// A question as zones see it. Views live until it is answered.
struct question {
  const name& asked;
  record_type type;
  /// By UDP and with room for 512 bytes only: what clients without EDNS have.
  bool is_small = false;
  /// More records for the question than this have no room.
  std::size_t answers_max = 1;
  std::uint32_t now = 0; ///< Unix time in seconds, for serial numbers
  chance& order;
  /// Who asks, or the network for which a resolver does (RFC 7871).
  std::optional<ip_address> from = {};

  bool wants(record_type one) const noexcept {
    return type == one || type == record_type::any;
  }
};

/// What a zone says. Without answers, `authority` has the zone's SOA if
/// resolvers may keep that.
struct reply {
  /// A record that helps with an answer, and goes if that has no room.
  struct beside {
    record what;
    std::size_t of; ///< index in `answers`; beyond them: of the whole reply
  };
  static constexpr std::size_t of_all = SIZE_MAX;

  outcome code = outcome::done;
  std::vector<record> answers = {};
  std::vector<record> authority = {};
  std::vector<beside> additional = {};
  /// There are more answers than these.
  bool left_out = false;
  /// Whether clients are told that answers are missing (TC), so that they ask
  /// again by TCP.
  bool tells = true;
  /// It may depend on `question::from`: resolvers keep it for that network
  /// only.
  bool is_for_asker = false;
  /// Longest datagram, whatever the client takes.
  std::size_t datagram_max = 65'535;
  /// The last answer is an alias that leads out of all zones: what it stands
  /// for is asked of other resolvers, if there are any, and given for so long.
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

/// Names that one product answers for. Any thread; must not wait.
class zone {
public:
  virtual ~zone() = default;
  /// For metrics: "nacos".
  virtual std::string_view product() const noexcept = 0;
  /// Whether `asked` is of this zone; looks at the name only.
  virtual bool covers(const name& asked) const = 0;
  /// None: it is not known here, and somebody else may know it (addresses that
  /// are looked up backwards).
  virtual std::optional<reply> answer(const question& what) const = 0;
  /// "There is no such name": what is said if nobody else is to be asked.
  virtual reply none(const question& what) const = 0;
};

} // namespace muster::dns
