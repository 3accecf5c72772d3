#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "tools/agent/cluster_link.hpp"
#include "tools/agent/host_state.hpp"

namespace muster::agent {

/// Sends the host's registrations to the cluster when they change, and when a
/// heartbeat shows that the cluster's copy has changed or is gone.
class catalog_sync {
public:
  catalog_sync(host_state& host, cluster_link& link)
      : host_(host), link_(link) {}

  awaitable<void> run();
  /// Call it after an acknowledgment of a heartbeat.
  void wake() { host_.changed.notify_all(); }
  /// No synchronization starts afterwards. Waits briefly for a running one.
  awaitable<void> stop();

  /// Waits briefly until the cluster has all changes so far, so that a caller
  /// finds its registration in the catalog. Without a member, it does not wait.
  awaitable<void> flush();
  std::size_t refusal_count() const { return refusals_.size(); }

private:
  /// When the next synchronization is due.
  steady_time due_at() const;
  wire::SyncRequest make_request() const;
  awaitable<result<void>> synchronize(member_ptr member);
  void adopt(const wire::SyncResponse& response);

  host_state& host_;
  cluster_link& link_;
  std::uint64_t revision_ = 0, output_revision_ = 0; ///< that the cluster has
  std::optional<std::uint64_t> fingerprint_;
  /// Older acknowledgments say nothing about the last synchronization.
  steady_time synced_at_{};
  std::set<std::string> refusals_;
  std::string failure_; ///< empty if the last attempt succeeded
  bool is_running_ = false;
  bool is_stopped_ = false;
  notifier finished_;
};

} // namespace muster::agent
