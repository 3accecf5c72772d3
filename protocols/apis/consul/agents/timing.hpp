#pragma once

#include "actors/core/base/clock.hpp"

/// The times that host agents and the cluster must agree on.
namespace muster::agents {

inline constexpr milliseconds heartbeat_interval{2'000};
/// An agent then tries the other members.
inline constexpr milliseconds ack_timeout{1'500};
/// How often the leader asks the members which agents they have heard from.
inline constexpr milliseconds report_interval{1'000};
/// A member that has not been asked for this long sends its agents elsewhere.
inline constexpr milliseconds report_overdue{3'000};

/// Leaves room for a lost heartbeat and a move to another member, or for a
/// restart of the agent.
inline constexpr milliseconds host_timeout{7'000};
/// After a clean stop. A supervisor's restart is over by then.
inline constexpr milliseconds leave_timeout{4'000};
/// Agents get this long to connect again after a fault of the cluster.
inline constexpr milliseconds reconnect_grace{15'000};

} // namespace muster::agents
