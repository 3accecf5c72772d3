#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocols/apis/bridge/sync/context.hpp"
#include "protocols/apis/bridge/sync/records.hpp"

namespace muster::bridge {

/// Sets which side may write the entries of the scope.
void set_direction(entry_comparison& sides, const wire::Bridge& bridge,
                   const std::string& scope);
/// False once a bridge that copies one way was cut over.
bool is_copied(const wire::Bridge& bridge, const wire::Scope& scope);

/// Compares the configs, keys or releases of both sides, and carries out the
/// steps of `plan_entries`. Each public coroutine is the round of one job.
///
/// Invariant: a step writes only if both sides still have the digests that it
/// was planned with, and that plan is newer than any finished cutover.
class entry_sync final : private frontend::watcher {
public:
  explicit entry_sync(bridge_state& state);

  async<void> compare(frontend::job_round& round);
  async<void> count_listeners(frontend::job_round& round);

  /// Releases the held changes within `subject`, and adds them to `released`.
  void confirm(std::string_view subject, wire::BridgeStatus& released);
  /// Makes the next round read Muster's side again.
  void invalidate();
  bool has_read_all() const;
  void describe(wire::BridgeStatus& status) const;

private:
  struct refusal {
    std::string digest, message;
    steady_time retry_at;
  };

  struct scope_state {
    entry_comparison sides;
    /// Until when Muster's side and the bases need not be read again.
    steady_time valid_until;
    /// The steps that the last round could not complete.
    std::vector<entry_step> pending;
    std::map<std::string, refusal> refusals;
    std::set<std::string> confirmed;
    std::optional<std::uint32_t> listeners;
    bool is_read = false;
  };

  void describe_part(wire::ScopeStatus& row) const;

  /// One round's work on one scope.
  struct pass {
    const records& stored;
    entry_store& local;
    const std::string& name;
    scope_state& scope;
  };

  void on_change(const frontend::row_change& change, std::size_t tag) override;
  async<void> read_muster(const pass& work);
  async<void> sync_scope(const pass& work);
  async<void> store_holds(const pass& work);
  bool is_due(const scope_state& scope, const entry_step& step) const;
  async<void> run_steps(const pass& work, std::vector<entry_step> steps);
  async<void> copy(const pass& work, const entry_step& step);

  bridge_state& state_;
  std::map<std::string, scope_state> scopes_;
  std::uint32_t kept_conflicts_ = 0;
  bool is_protected_ = false;    ///< its keys or releases refuse other writers
  milliseconds listing_time_{0}; ///< of the current round
};

} // namespace muster::bridge
