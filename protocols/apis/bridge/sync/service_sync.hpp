#pragma once

#include <map>
#include <set>
#include <string_view>

#include "protocols/apis/bridge/rules/reconciler.hpp"
#include "protocols/apis/bridge/sync/context.hpp"
#include "protocols/apis/bridge/sync/import_store.hpp"
#include "protocols/apis/bridge/sync/records.hpp"
#include "protocols/frontend/watch/service_feed.hpp"

namespace muster::bridge {

/// Feeds a `reconciler` with both sides' services, and carries out its plans.
/// Each public coroutine is the round of one job, so that a slow remote side
/// delays only what depends on it. All run on one thread.
class service_sync final : private change_listener, private frontend::watcher {
public:
  using round_type = frontend::job_round;
  static constexpr std::string_view scan_job = "scan", read_job = "read",
                                    import_job = "import",
                                    export_job = "export",
                                    pushes_job = "watch-instances";

  explicit service_sync(bridge_state& state);

  async<void> scan(round_type& round);
  async<void> read_changed(round_type& round);
  async<void> watch_services(round_type& round);
  async<void> watch_instances(round_type& round);
  async<void> store_imports(round_type& round);
  async<void> write_exports(round_type& round);
  /// It runs on every node, to keep the copies alive while there is no leader.
  async<void> send_heartbeats(round_type& round);
  async<void> count_consumers(round_type& round);
  /// Instead of all the above. Returns true once no copy is left.
  async<bool> remove_exports();

  /// Releases the held changes within `subject`, and adds them to `released`.
  void confirm(std::string_view subject, wire::BridgeStatus& released);
  void on_any_changed() override;
  /// Sends heartbeats to a server that the bridge does not use.
  async<void> renew_on(std::shared_ptr<remote_system> server);
  /// A request has failed, or another server is in use.
  void note_outage();
  /// No server is in order, so all of them may lose their clients.
  void note_total_outage() { core_.note_outage(now()); }
  bool has_read_all() const;
  /// Lists the services whose names contain `filter`.
  void describe(wire::BridgeStatus& status, std::string_view filter) const;

private:
  void on_service_changed(const service_key& key) override;
  void on_service_listed(const service_key& key,
                         const instance_list& listed) override;
  void on_change(const frontend::row_change& change, std::size_t tag) override;
  async<void> load_imports(const records& stored);
  void observe_catalog();
  void observe_muster();
  milliseconds unread_for(const service_key& key) const;
  void wake_writers();
  void wake_at(round_type& round, std::optional<steady_time> due) const;
  std::vector<export_step> exports_without_leader(const service_key& key) const;

  bridge_state& state_;
  remote_registry& remote_;
  import_store imports_;
  reconciler core_;
  frontend::service_feed local_changes_{frontend::service_feed::start::empty};
  catalog::table_snapshot_ptr catalog_; ///< as last observed
  std::set<std::string> spaces_;
  /// When each service was reported that waits for a read, or is being read.
  std::map<service_key, steady_time> remote_changes_, changes_in_reading_;
  /// The same for any service, until a scan has ended.
  std::optional<steady_time> unscanned_since_;
  std::set<service_key> stored_holds_;
  std::map<service_key, std::uint32_t> consumers_;
  steady_time scanned_at_, earliest_scan_, outage_at_;
  result<void> last_scan_;
  std::string heartbeat_refusal_; ///< of the last round
  bool is_loaded_ = false, needs_scan_ = true;
};

} // namespace muster::bridge
