#pragma once

#include <memory>
#include <stop_token>
#include <string>

#include "protocols/apis/bridge/sync/records.hpp"
#include "protocols/apis/bridge/sync/server_survey.hpp"
#include "protocols/apis/bridge/sync/supervisor.hpp"

namespace muster::bridge {

/// Reads both sides of a bridge for one request. It shares no state with the
/// bridge's jobs, so it works on any node.
struct inspection {
  const node_context& context;
  wire::Bridge bridge;
  records stored;
  std::unique_ptr<remote_system> remote;
  std::unique_ptr<entry_store> local;
  std::stop_token stop;
  server_survey servers{context, bridge, stop};

  /// Fails while a restore has suspended the bridges.
  static result<inspection> open(const supervisor& bridges,
                                 wire::Bridge bridge);

  /// Keeps `remote` away from the servers that the jobs would not believe.
  async<void> choose_servers();

  async<entry_comparison> compare(std::string scope) const;
  /// Compares the gray releases of these entries. The result's problems are the
  /// differences.
  async<entry_listing> compare_grays(std::string scope,
                                     const entry_listing& listed) const;
  /// Reports what a new bridge or connection would copy, overwrite or leave
  /// out.
  async<wire::Report> preview() const;
  /// Reports where the clients of both sides get different data.
  async<wire::Report> verify() const;
};

/// Keeps the remote side's refusal from looking like one of the caller's login.
std::unexpected<error> remote_failure(const error& cause);
std::string describe_difference(const entry_step& step);

} // namespace muster::bridge
