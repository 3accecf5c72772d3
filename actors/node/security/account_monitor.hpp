#pragma once

#include <condition_variable>
#include <filesystem>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/node/security/password_reset.hpp"
#include "actors/node/settings/settings.hpp"
#include "protocols/frontend/jobs/job.hpp"

namespace muster::accounts {
class table_snapshot;
} // namespace muster::accounts

namespace muster::runtime {
class node;
} // namespace muster::runtime

namespace muster::audit {
class recorder;
} // namespace muster::audit

namespace muster {

/// Watches for two ways in which anyone can become an administrator: no
/// administrator exists yet, or a migration has brought Nacos' seeded
/// `nacos`/`nacos`. It fixes both with `security.initial-admin-password`, and
/// warns if that is not set. It also carries out `musterd --reset-password`.
///
/// It runs in a blocking job, because hashing a password blocks.
class account_monitor {
public:
  /// On a node that already serves, the first check and its change are done
  /// when this returns. Any other node stays closed until then, if an initial
  /// password is set. The node outlives the call to `stop`. `audit_log`
  /// may be null.
  account_monitor(runtime::node& node, common::io_pool& pool, const settings& s,
                  std::shared_ptr<audit::recorder> audit_log);

  /// Returns the current warnings. Thread-safe.
  std::vector<std::string> warnings() const;
  void stop();

private:
  void run(frontend::job_round& round);
  /// Returns false while the node is not serving or a change is pending.
  bool check();
  bool has_accounts() const;
  void open_node_if_due(bool is_checked);
  bool has_seeded_password(const accounts::table_snapshot& table_snapshot);
  void set_admin_password(bool is_first_admin);
  result<void> reset_password(const password_reset& request,
                              const std::stop_token& stop);
  void report_reset(const std::string& user, const result<void>& outcome);
  void publish(std::vector<std::string> found);
  void pause(const std::stop_token& stop, milliseconds duration);

  runtime::node& node_;
  const secret initial_password_;
  const bool is_strict_;
  const std::filesystem::path directory_;
  const std::shared_ptr<audit::recorder> audit_log_;
  std::shared_ptr<const accounts::table_snapshot> checked_;
  std::string verified_hash_;
  bool is_seeded_hash_ = false;
  std::optional<steady_time> proposed_at_;
  std::optional<steady_time> open_at_;

  mutable std::mutex mutex_;
  std::condition_variable_any stopped_;
  std::vector<std::string> warnings_;
  frontend::job job_; ///< last, so that it stops first
};

} // namespace muster
