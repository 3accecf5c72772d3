#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "actors/core/base/result.hpp"
#include "tools/agent/host_catalog.hpp"

/// The files in an agent's `data_dir`. All functions block.
namespace muster::agent {

/// Creates the directory, and locks it until the process ends.
result<void> lock_data_directory(const std::filesystem::path& directory);

/// Reads the file `node-id`, which Consul uses too, or creates it.
result<std::string> load_node_id(const std::filesystem::path& directory);

/// Returns nothing at the first start. A damaged file is set aside and
/// reported, because a host without its agent would lose all of its services.
result<std::optional<wire::AgentState>>
load_state(const std::filesystem::path& directory);
result<void> save_state(const std::filesystem::path& directory,
                        const wire::AgentState& state);

/// Adds what applications had registered with the Consul agent that used this
/// directory before, and the tokens that it had stored. Its files stay as they
/// are. A file that cannot be used is logged.
void import_consul_state(const std::filesystem::path& directory,
                         host_catalog& into, wire::AgentState& state);

/// Adds the last heartbeats of its TTL checks, unless they have expired. Call
/// it once the definitions from files are there too.
void import_consul_statuses(const std::filesystem::path& directory,
                            host_catalog& into);
/// Whether Consul's files are newer than this agent's, as after a return to it.
bool has_consul_run_since_save(const std::filesystem::path& directory);

/// Identifies the current start of the host.
std::string read_boot_id();

} // namespace muster::agent
