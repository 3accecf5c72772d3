#include "actors/core/federation/peers.hpp"

#include <algorithm>

#include "actors/core/base/join.hpp"

namespace muster::federation {

namespace {
namespace peer_rules {

/// A newcomer connects again at least every 10 s.
constexpr std::uint64_t note_interval_ms = 3'000;
constexpr std::uint64_t recent_ms = 30'000;

bool shares_address(const wire::Link& link, const wire::Peer& peer) {
  return peer.addresses().empty()
         || std::ranges::find_first_of(link.addresses(), peer.addresses())
                != link.addresses().end();
}

/// The clocks of members can differ in either direction.
std::uint64_t age_ms(const wire::Peer& noted, std::uint64_t now_ms) {
  return std::max(now_ms, noted.seen_ms()) - std::min(now_ms, noted.seen_ms());
}

} // namespace peer_rules
} // namespace

peer_match match_caller(const wire::State& own, const wire::Link& link,
                        const wire::Peer& caller) {
  if (link.identity() != 0 && link.identity() != caller.identity())
    return peer_match::newcomer;
  if (peer_rules::shares_address(link, caller))
    return peer_match::known;
  // It may be a restored backup of a cluster that runs an older version.
  if (own.identity() != 0 && link.identity() != caller.identity())
    return peer_match::newcomer;
  return link.progress().is_stale() ? peer_match::known : peer_match::elsewhere;
}

bool is_from_newcomer(const wire::Link& link, const wire::Welcome& response) {
  // A node that is not ready refuses before it has read its identity.
  const bool is_anonymous = response.may_retry() && response.identity() == 0;
  return link.identity() != 0 && link.identity() != response.identity()
         && !is_anonymous;
}

bool must_note_newcomer(const wire::Link& link, const wire::Peer& seen,
                        std::uint64_t now_ms) {
  const auto age = peer_rules::age_ms(link.newcomer(), now_ms);
  const bool is_same = link.newcomer().identity() == seen.identity();
  return !link.has_newcomer()
         || age >= (is_same ? 2 : 1) * peer_rules::note_interval_ms;
}

const wire::Peer* recent_newcomer(const wire::Link& link,
                                  std::uint64_t now_ms) {
  const auto& noted = link.newcomer();
  const bool is_accepted = noted.identity() == link.identity()
                           && peer_rules::shares_address(link, noted);
  return link.has_newcomer() && !is_accepted
                 && peer_rules::age_ms(noted, now_ms) < peer_rules::recent_ms
             ? &noted
             : nullptr;
}

void clear_foreign_base(wire::ConfigCopy& copy, std::uint64_t own_identity) {
  const auto from = copy.source().received().identity();
  if (from != 0 && from != own_identity)
    copy.clear_base();
}

std::string
address_list(const google::protobuf::RepeatedPtrField<std::string>& addresses) {
  return join(addresses, ", ");
}

} // namespace muster::federation
