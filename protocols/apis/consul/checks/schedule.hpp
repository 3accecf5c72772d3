#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "actors/core/catalog/table_snapshot.hpp"
#include "actors/core/checks/schedule.hpp"
#include "actors/core/cluster/members.hpp"
#include "protocols/apis/consul/checks/finding.hpp"
#include "protocols/apis/consul/checks/leadership.hpp"

namespace muster::consul::checks {

/// Schedules Consul health checks on top of the shared schedule: which node
/// owns a check, TTLs, aliases, deregistration, and how often output is stored.
/// Pure. Owned by the check job, and not thread-safe.
///
/// The leader of partition 0 owns all TTL checks, so that exactly one member
/// knows of the heartbeats that are not logged. A check never expires within
/// its TTL of such a heartbeat: every TTL restarts with a new term, and a check
/// whose expiry may have been proposed takes only logged heartbeats.
class schedule {
public:
  static constexpr std::size_t running_max = 1024;
  /// A step ends with this many changes, and leaves the rest to the next one.
  static constexpr std::size_t changes_max = 256;

  schedule() = default;
  /// A check's first probe starts within its interval, and within this time.
  explicit schedule(milliseconds first_delay_max)
      : first_delay_max_(first_delay_max) {}

  struct order {
    std::uint64_t ticket = 0;
    muster::catalog::check_ptr check;
    std::string host_address;
    /// The service is deregistered if this probe fails.
    bool precedes_removal = false;
  };
  struct effects {
    std::vector<order> probes; ///< each must be passed to `found`
    std::vector<pb::CatalogChange> changes;
  };

  /// Without a snapshot or members, all checks are forgotten.
  effects step(muster::catalog::table_snapshot_ptr table_snapshot,
               const cluster::member_list_ptr& members, steady_time now,
               wall_time wall, const leadership& led = {});
  /// An empty `what` means that the probe says nothing about its target.
  void found(std::uint64_t ticket, std::optional<finding> what,
             steady_time now);

  /// The member that confirms heartbeats without the log; 0 if there is none.
  node_id heartbeat_owner() const noexcept { return heartbeat_owner_; }
  bool owns_heartbeats() const noexcept {
    return heartbeat_owner_.value != 0 && heartbeat_owner_ == self_;
  }
  /// As of the last step.
  const leadership& led() const noexcept { return led_; }
  /// Restarts a TTL. Returns false if the heartbeat has to be logged instead.
  bool renew(const pb::CheckUpdate& heartbeat, steady_time now);

  /// Whether this node runs the check. `host_name` is in lowercase.
  bool owns(const std::string& host_name, const std::string& id) const;

  steady_time next_due() const { return shared_.next_due(); }
  bool empty() const noexcept { return entries_.empty(); }

private:
  using host = muster::catalog::host;
  using place = std::pair<std::string, std::string>; ///< host and id
  static constexpr steady_time never = muster::checks::never;

  /// In a cluster, a service is deregistered only after a last probe, which
  /// starts when the time is up and which other members repeat.
  enum class last_probe : std::uint8_t { not_due, due, running, failed };

  struct entry {
    std::uint64_t ticket = 0;
    std::uint64_t hash = 0;
    muster::catalog::check_ptr record;
    bool is_mine = false;
    /// An expiry that is no longer `wanted` may still be applied.
    bool needs_logged_renewal = false;
    std::optional<finding> wanted; ///< what the catalog should show
    steady_time runs_at = never;   ///< of a TTL or alias check
    steady_time repeats_at{};      ///< no proposal before
    steady_time output_at{};       ///< no proposal of output alone before
    steady_time removes_at = never;
    last_probe removal = last_probe::not_due;
  };

  void follow(const cluster::member_list& members, const leadership& led);
  void restart_ttl(entry& item) const;
  void follow(muster::catalog::table_snapshot_ptr table_snapshot);
  void compare(const host* was, const host* is);
  void note(const place& where, const muster::catalog::check_ptr& record);
  entry& add(const place& where, const muster::catalog::check_ptr& record);
  void remove(const place& where);
  void assign(entry& item);
  void plan_removal(entry& item) const;
  void wake(const entry& item, steady_time at);
  void run(entry& item);
  void process_due_check(entry& item, effects& out);
  void process_due_removal(entry& item, effects& out);
  void follow_last_probe(entry& item, const std::optional<finding>& found,
                         steady_time now);
  static void want(entry& item, finding what);
  static steady_time proposes_at(const entry& item);

  milliseconds first_delay_max_ = milliseconds::max();
  steady_time now_{};
  wall_time wall_{};
  node_id self_;
  std::vector<node_id> live_;
  bool has_witnesses_ = false;
  leadership led_;
  node_id ttl_owner_; ///< 0: TTL checks are shared like the others
  node_id heartbeat_owner_;
  steady_time ttls_start_at_{};
  /// Checks that were forgotten while they needed a logged renewal.
  std::vector<place> expiring_;
  muster::catalog::table_snapshot_ptr table_snapshot_;

  muster::checks::schedule shared_{{running_max, running_max}, 0};
  std::unordered_map<std::uint64_t, entry> entries_; ///< by ticket
  std::map<place, std::uint64_t> tickets_;
  /// Alias checks, keyed by the host that they mirror.
  std::set<std::pair<std::string, std::uint64_t>> aliases_;
};

/// Whether logging the heartbeat would only restart its check's TTL.
bool changes_nothing(const muster::catalog::table_snapshot& in,
                     const pb::CheckUpdate& heartbeat);

} // namespace muster::consul::checks
