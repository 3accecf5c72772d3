#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/core/federation/entries.hpp"

/// Config replication between datacenters: a namespace's home datacenter takes
/// its writes, and others follow it with read-only copies. A cluster believes
/// only what another one claims about itself. Pure, any thread.
namespace muster::federation {

/// These return null if there is none. A removed link counts as none.
const wire::Link* find_link(const wire::State& state, std::string_view name);
const wire::Home* find_home(const wire::State& state, std::string_view space);

/// The namespaces whose home is this cluster. A claim names the next home only
/// once all partitions refuse writes.
std::vector<wire::Home> claims_of(const wire::State& state);

/// The namespaces that this cluster follows, with only their homes' names.
std::vector<wire::Home> copies_of(const wire::State& state);

/// Whether the claim of `peer` replaces what this cluster, `own`, has stored.
bool supersedes(const wire::Home& claim, std::string_view peer,
                const wire::Home& stored, std::string_view own);

/// The changes that accept a peer's claims. Before it proposes one for a
/// namespace without a record, the caller checks that it has no configs.
std::vector<wire::HomeChange> adoptions(const wire::State& state,
                                        const std::string& peer,
                                        const wire::Welcome& from);

/// The changes that give up the copies of namespaces that the peer neither
/// exports nor follows. The caller proposes one only if that copy is empty.
std::vector<wire::HomeChange> releases(const wire::State& state,
                                       const std::string& peer,
                                       const wire::Welcome& from);

/// Whether `refusal` only says that the record for which `change` was computed
/// is gone, so that nothing is left to do. A request and the background jobs
/// may complete the same change. The state machine must keep refusing, because
/// all versions have to store the same outcome.
bool is_obsolete(const wire::HomeChange& change, const error& refusal);

/// Fails if the peer follows `space` from this cluster, so that following the
/// peer would leave no datacenter that takes writes.
result<void> check_follow(const wire::State& state, const std::string& space,
                          const std::string& peer, const wire::Welcome& from);

/// The stored records of the claims that this cluster has accepted.
std::vector<wire::Home> followed(const wire::State& state,
                                 std::string_view peer,
                                 const wire::Welcome& from);
/// For `wire::Cursor::scope`.
std::uint64_t scope_of(const std::vector<wire::Home>& homes);

/// What is due once a comparison has made `homes` equal to the peer's.
std::vector<wire::HomeChange>
after_comparison(const std::vector<wire::Home>& homes, std::string_view own,
                 const wire::Welcome& from);

/// Describes the namespaces that need an operator's decision.
std::vector<std::string> home_problems(const wire::State& state,
                                       const std::string& peer,
                                       const wire::Welcome& from);

wire::HomeChange home_change(wire::HomeChange::Kind kind,
                             const std::string& space,
                             const std::string& datacenter = {});

} // namespace muster::federation
