#include "actors/core/federation/homes.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "actors/core/base/hash.hpp"

namespace muster::federation {

namespace {

template <class Homes>
const wire::Home* home_among(const Homes& all, std::string_view space) {
  const auto found = std::ranges::find(all, space, &wire::Home::space);
  return found != all.end() ? &*found : nullptr;
}

/// Returns nothing if the claim and the stored record agree on who writes.
std::optional<std::string> problem_of_claim(const wire::State& state,
                                            const std::string& peer,
                                            const wire::Home& claim) {
  const auto& space = claim.space();
  const auto* stored = find_home(state, space);
  if (stored == nullptr || stored->origin() != claim.origin())
    return peer + " exports the configs of " + space
           + ", but this datacenter has others in that namespace. To replace "
             "them, run `musterctl federation follow "
           + space + " --home " + peer + '`';
  if (stored->datacenter() == peer || !claim.heir().empty())
    return std::nullopt;
  const auto& home =
      stored->datacenter().empty() ? state.site().name() : stored->datacenter();
  return "the namespace " + space + " has two homes: " + peer
         + " still takes writes, because it has not reached " + home
         + ". Repair that direction of the link, or run `musterctl federation "
           "follow "
         + space + " --home " + home + "` in " + peer;
}

} // namespace

const wire::Link* find_link(const wire::State& state, std::string_view name) {
  const auto found = std::ranges::find(state.links(), name, &wire::Link::name);
  return found != state.links().end() && !found->is_removed() ? &*found
                                                              : nullptr;
}

const wire::Home* find_home(const wire::State& state, std::string_view space) {
  return home_among(state.homes(), space);
}

wire::HomeChange home_change(wire::HomeChange::Kind kind,
                             const std::string& space,
                             const std::string& datacenter) {
  wire::HomeChange out;
  out.set_kind(kind);
  out.set_space(space);
  out.set_datacenter(datacenter);
  return out;
}

std::vector<wire::Home> claims_of(const wire::State& state) {
  std::vector<wire::Home> out;
  for (const auto& home : state.homes())
    if (home.datacenter().empty() && !home.is_released()) {
      out.push_back(home);
      if (!home.is_marked())
        out.back().clear_heir();
    }
  return out;
}

std::vector<wire::Home> copies_of(const wire::State& state) {
  std::vector<wire::Home> out;
  for (const auto& home : state.homes())
    if (!home.datacenter().empty()) {
      out.emplace_back().set_space(home.space());
      out.back().set_datacenter(home.datacenter());
    }
  return out;
}

bool supersedes(const wire::Home& claim, std::string_view peer,
                const wire::Home& stored, std::string_view own) {
  if (stored.is_released())
    return false;
  // The home's word counts even with a lower epoch, as after its restore.
  if (stored.datacenter() == peer)
    return claim.epoch() != stored.epoch() || claim.origin() != stored.origin();
  const auto home =
      stored.datacenter().empty() ? own : std::string_view(stored.datacenter());
  return claim.origin() == stored.origin()
         && std::pair(claim.epoch(), peer) > std::pair(stored.epoch(), home);
}

std::vector<wire::HomeChange> adoptions(const wire::State& state,
                                        const std::string& peer,
                                        const wire::Welcome& from) {
  std::vector<wire::HomeChange> out;
  for (const auto& claim : from.claims()) {
    const auto* stored = find_home(state, claim.space());
    if (stored != nullptr
        && !supersedes(claim, peer, *stored, state.site().name()))
      continue;
    out.push_back(home_change(wire::HomeChange::ADOPT, claim.space(), peer));
    out.back().set_origin(claim.origin());
    out.back().set_epoch(claim.epoch());
  }
  return out;
}

std::vector<wire::HomeChange> releases(const wire::State& state,
                                       const std::string& peer,
                                       const wire::Welcome& from) {
  std::vector<wire::HomeChange> out;
  if (state.identity() == 0 || from.identity() == 0)
    return out;
  // With the epoch 0, an operator waits for the peer's export.
  for (const auto& home : state.homes())
    if (home.datacenter() == peer && home.epoch() != 0 && !home.was_home()
        && home_among(from.claims(), home.space()) == nullptr
        && home_among(from.copies(), home.space()) == nullptr) {
      out.push_back(home_change(wire::HomeChange::RELEASE, home.space(), peer));
      out.back().set_epoch(home.epoch());
    }
  return out;
}

bool is_obsolete(const wire::HomeChange& change, const error& refusal) {
  if (refusal.code != errc::not_found)
    return false;
  switch (change.kind()) {
  case wire::HomeChange::MARKED:
  case wire::HomeChange::COMPARED:
    return true;
  case wire::HomeChange::PROMOTE:
  case wire::HomeChange::RELEASE:
    // An operator's command has no epoch.
    return change.epoch() != 0;
  default:
    return false;
  }
}

result<void> check_follow(const wire::State& state, const std::string& space,
                          const std::string& peer, const wire::Welcome& from) {
  const auto* theirs = home_among(from.copies(), space);
  if (theirs == nullptr || theirs->datacenter() != state.site().name())
    return {};
  return fail(errc::failed_precondition,
              peer + " follows " + space
                  + " from this datacenter, so neither would take writes. To "
                    "move the home, run `musterctl federation promote "
                  + space + "` in " + peer);
}

std::vector<wire::Home> followed(const wire::State& state,
                                 std::string_view peer,
                                 const wire::Welcome& from) {
  std::vector<wire::Home> out;
  for (const auto& home : state.homes())
    if (const auto* claim = home_among(from.claims(), home.space());
        claim != nullptr && home.datacenter() == peer
        && home.epoch() == claim->epoch())
      out.push_back(home);
  return out;
}

std::uint64_t scope_of(const std::vector<wire::Home>& homes) {
  std::uint64_t out = 0;
  for (const auto& home : homes)
    out += stable_hash(home.space(), home.epoch()) ^ home.revision();
  return out;
}

std::vector<wire::HomeChange>
after_comparison(const std::vector<wire::Home>& homes, std::string_view own,
                 const wire::Welcome& from) {
  std::vector<wire::HomeChange> out;
  for (const auto& home : homes) {
    const auto* claim = home_among(from.claims(), home.space());
    const bool inherits = claim != nullptr && claim->heir() == own;
    if (!inherits && !home.was_home() && !home.accepts_removals())
      continue;
    out.push_back(home_change(inherits ? wire::HomeChange::PROMOTE
                                       : wire::HomeChange::COMPARED,
                              home.space(), home.datacenter()));
    out.back().set_epoch(home.epoch());
  }
  return out;
}

std::vector<std::string> home_problems(const wire::State& state,
                                       const std::string& peer,
                                       const wire::Welcome& from) {
  std::vector<std::string> out;
  for (const auto& claim : from.claims())
    if (auto problem = problem_of_claim(state, peer, claim))
      out.push_back(std::move(*problem));
  for (const auto& home : state.homes())
    if (home.datacenter() == peer
        && home_among(from.claims(), home.space()) == nullptr)
      out.push_back(peer + " does not export the configs of " + home.space()
                    + ", so the copy is not updated. To keep them as local "
                      "configs, run `musterctl federation unfollow "
                    + home.space()
                    + "`. To become their home, run `musterctl federation "
                      "promote "
                    + home.space()
                    + " --force`. If they have another home, run `musterctl "
                      "federation follow "
                    + home.space() + " --home NAME`");
  return out;
}

} // namespace muster::federation
