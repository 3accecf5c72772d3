#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include <boost/asio/thread_pool.hpp>

#include "tools/agent/config/agent_config.hpp"
#include "tools/agent/host_catalog.hpp"
#include "tools/agent/notifier.hpp"

namespace muster::agent {

/// The host's configuration and registrations, and the file that keeps them
/// across a restart. It is used on the agent's one I/O thread.
class host_state {
public:
  /// Locks and reads the data directory, and adds the definitions from files.
  static result<std::unique_ptr<host_state>> open(agent_config config);

  host_state(agent_config config, std::string node_id, std::string address);

  const agent_config& config() const { return config_; }
  const std::string& node_id() const { return node_id_; }
  const std::string& address() const { return address_; }
  host_catalog& catalog() { return catalog_; }
  const host_catalog& catalog() const { return catalog_; }
  /// The configured metadata, and what Consul adds to it.
  std::map<std::string, std::string> node_meta() const;

  /// Takes over what can change without a restart. After an error, nothing has
  /// changed.
  result<void> reload(agent_config next);

  /// `name` is one of `token_names`. Without its own token, a purpose uses the
  /// default one.
  std::string token(const std::string& name) const;
  void set_token(const std::string& name, std::string secret);

  const std::optional<wire::ClusterInfo>& known_cluster() const {
    return cluster_;
  }
  void remember_cluster(const wire::ClusterInfo& cluster);

  /// Call it after changing the catalog. Returns the level of the changes.
  change_level commit();
  /// These count the changes that the cluster should learn of at once, and
  /// those that can wait.
  std::uint64_t revision() const { return revision_; }
  std::uint64_t output_revision() const { return output_revision_; }
  /// Notified by every commit that has changes.
  notifier changed;

  /// Writes the state file whenever it is outdated.
  awaitable<void> keep_saving();
  /// Waits until the file has all changes so far.
  awaitable<result<void>> flush();
  bool has_save_failed() const { return !last_save_; }

private:
  void restore(const wire::AgentState& saved);
  wire::AgentState snapshot() const;
  void request_save();

  agent_config config_;
  const std::string node_id_, address_, boot_id_;
  host_catalog catalog_;
  std::map<std::string, std::string> tokens_; ///< set through the API
  std::optional<wire::ClusterInfo> cluster_;
  std::uint64_t revision_ = 1, output_revision_ = 0;

  std::uint64_t wanted_save_ = 1, finished_save_ = 0;
  result<void> last_save_;
  notifier saves_;
  /// A slow disk must not delay the heartbeats.
  asio::thread_pool disk_{1};
};

namespace token_names {
inline constexpr const char* by_default = "default";
inline constexpr const char* agent = "agent";
inline constexpr const char* dns = "dns";
inline constexpr const char* registration = "config_file_service_registration";
inline constexpr const char* recovery = "agent_recovery";
} // namespace token_names

} // namespace muster::agent
