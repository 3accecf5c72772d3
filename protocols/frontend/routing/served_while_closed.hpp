#pragma once

namespace muster::common::route_trait {

/// A diagnostic route: a node that is starting or impaired serves it too, with
/// the usual authentication and limits. Its handler must not need a leader.
inline constexpr unsigned served_while_closed = 1U << 2U;

} // namespace muster::common::route_trait
