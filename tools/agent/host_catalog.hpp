#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/model/state_view.hpp"
#include "agents/agents.pb.h"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "tools/agent/config/agent_config.hpp"

namespace muster::agent {

namespace v1 = consul::v1;
namespace wire = agents::wire;

/// What a change of the host's catalog affects. Each level includes the lower
/// ones.
enum class change_level : std::uint8_t { none, output, status, registration };

/// Whether the cluster runs the check, because it mirrors another node.
bool is_remote_alias(const pb::CheckRecord& check);

/// The services and checks of this host. It is a catalog with one node, which
/// the server's own handlers and state machine read and change. It does no I/O,
/// and a copy is independent of the original.
class host_catalog {
public:
  using origin = wire::AgentState::Origin;

  host_catalog(const std::string& node_name, const std::string& address);

  const catalog::table_snapshot_ptr& snapshot() const { return snapshot_; }
  const catalog::host& node() const;
  const cluster::member_list_ptr& members() const { return members_; }

  /// Gives a call the current state, as if it came from this host.
  void prepare(v1::call& c) const;
  /// Runs the handler of a prepared call, and applies its changes. What it
  /// registers belongs to `owner`.
  v1::reply serve(const v1::endpoint& route, v1::call& c, const origin& owner);
  /// Registers a service or a check without asking for permission.
  result<void> add_service(const std::string& body, const origin& owner,
                           bool runs_scripts = false);
  result<void> add_check(const std::string& body, const origin& owner,
                         bool runs_scripts = false);
  v1::outcome apply(const pb::CatalogChange& change);

  /// Replaces the definitions from files. After an error, the catalog may have
  /// some of them.
  result<void> load_files(const agent_config& config);

  const origin& origin_of_service(const std::string& id) const;
  const origin& origin_of_check(const std::string& id) const;

  void save(wire::AgentState& to) const;
  /// Without `keeps_statuses`, the checks start as critical.
  result<void> restore(const wire::AgentState& from, bool keeps_statuses);

  /// Returns the highest level of the changes since the last call.
  change_level take_changes() {
    return std::exchange(changes_, change_level::none);
  }

private:
  class memory_tables final : public state_writer {
  public:
    std::optional<std::string> get(table_id table,
                                   std::string_view key) const override;
    void scan(table_id table, std::string_view from,
              const visitor& visit) const override;
    void put(table_id table, std::string_view key,
             std::string_view value) override;
    void erase(table_id table, std::string_view key) override;

  private:
    std::map<std::pair<table_id, std::string>, std::string> rows_;
  };

  result<void> add(std::string_view path, const std::string& body,
                   const origin& owner, bool runs_scripts);
  void assign(const pb::CatalogChange& change, const origin& owner);
  void remove_stale_definitions(const host_catalog& before);
  void forget_removed();

  std::string node_name_;
  cluster::member_list_ptr members_;
  memory_tables tables_;
  std::uint64_t index_ = 0;
  catalog::table_snapshot_ptr snapshot_;
  std::map<std::string, origin> service_origins_, check_origins_;
  change_level changes_ = change_level::none;
};

} // namespace muster::agent
