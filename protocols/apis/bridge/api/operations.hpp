#pragma once

#include <string>
#include <vector>

#include "protocols/apis/bridge/api/inspection.hpp"

/// What an operator does with a bridge. Any node can run these.
namespace muster::bridge {

async<wire::Report> add_bridge(const supervisor& bridges, wire::Bridge bridge,
                               bool is_dry_run);

struct update_request {
  /// Without URLs, the bridge keeps those, and its certificates unless it gets
  /// new ones.
  wire::Connection connection;
  bool is_dry_run = false;
  /// The servers may belong to another system than the one that was added.
  bool is_new_system = false;
};
async<wire::Report> update_connection(const supervisor& bridges,
                                      wire::Bridge bridge,
                                      update_request request);

struct cutover_request {
  std::vector<std::string> scopes; ///< or prefixes within them; empty: all
  wire::Side writable = wire::MUSTER;
  bool is_forced = false;
};
/// These two return a text that says what they have changed.
async<std::string> cut_over(const supervisor& bridges, wire::Bridge bridge,
                            cutover_request request);
/// `is_within` defines which changes `subject` selects.
async<std::string> confirm_changes(supervisor& bridges, wire::Bridge bridge,
                                   std::string subject);

struct removal_request {
  bool is_forced = false;
  bool have_consumers_moved = false;
  bool abandons_remote = false;
};
/// The leader completes the removal afterwards.
async<void> start_removal(supervisor& bridges, wire::Bridge bridge,
                          removal_request request);

} // namespace muster::bridge
