#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/catalog/table_snapshot.hpp"

/// The catalog's record of which nodes are run by a host agent. Pure.
namespace muster::consul::v1 {

/// The kind of those documents, which are named by the node in lower case.
inline constexpr std::string_view host_agents = "host-agent";

struct host_agent {
  std::string node_id;
  std::string version;
  /// How many of its services and checks the cluster did not accept.
  std::int64_t refused = 0;
  /// It is silent, but stays in service because too many others are silent too.
  bool is_held = false;

  bool operator==(const host_agent&) const = default;
};

/// Returns nothing for a node without an agent. The record of an earlier node
/// of the same name does not count.
std::optional<host_agent> agent_of(const muster::catalog::table_snapshot& in,
                                   const muster::catalog::host& node);

/// Visits the records in order of name. `node` is null if the node is gone.
void visit_agents(
    const muster::catalog::table_snapshot& in,
    const std::function<void(const muster::catalog::document& record,
                             const muster::catalog::host* node,
                             const host_agent& agent)>& visit);

/// Whether the node's `serfHealth` check exists and passes.
bool is_host_alive(const muster::catalog::host& node);

/// Stores the record of a node, or removes it if there is no `agent`.
pb::CatalogChange write_agent(std::string_view node,
                              const std::optional<host_agent>& agent);

} // namespace muster::consul::v1
