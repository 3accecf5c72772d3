#pragma once

#include <cstdint>
#include <vector>

#include "actors/core/base/host_port.hpp"
#include "actors/core/base/result.hpp"
#include "actors/node/settings/security_mode.hpp"
#include "actors/node/settings/settings.hpp"

/// The settings for joining or founding a cluster without a member list.
namespace muster {

/// The file in the data directory with the CA of a cluster that uses join
/// tokens.
inline constexpr const char* authority_note = "AUTHORITY";

/// Whether `cluster.join` or `cluster.bootstrap-expect` is set. A member list
/// with a join token stands for both, because the nodes must agree on a CA
/// first.
bool joins_by_itself(const settings& s);

/// The addresses to probe, and the least number of founders.
std::vector<host_port> join_addresses(const settings& s);
std::uint32_t expected_founders(const settings& s);

/// The main address under which a new node joins.
result<host_port> advertised_address(const settings& s);

/// Sets `has_stored_ca`, and returns the settings that contradict each other.
std::vector<mode_conflict> check_joining(settings& s);

} // namespace muster
