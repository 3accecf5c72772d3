#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "protocols/apis/bridge/rules/instances.hpp"

namespace muster::bridge {

/// How long a copy outlives its original. The short delay is added to the time
/// that the remote side needs to list a client that has moved back.
inline constexpr milliseconds short_removal_delay{200};
inline constexpr milliseconds long_removal_delay{30'000};

/// What Muster has of a service.
struct local_service {
  instance_map originals = {};
  /// The instances with an override that has `drain_mark_key`.
  instance_map drained = {};
  /// Its instances are unknown yet.
  bool is_loading = false;
  /// The imports whose weight or disabled state an operator has overridden.
  std::set<address> edited = {};
  /// How many imports it has, if others can remove them.
  std::optional<std::size_t> stored_copies = {};
  /// The originals with such an override.
  std::set<address> edited_originals = {};
  /// An operator has asked that these stay offline, wherever they run.
  std::set<address> kept_offline = {};
};

/// The changes of one service in Muster.
struct import_step {
  service_key service;
  /// If set, it replaces all copies.
  std::optional<instance_list> copies = {};
  std::uint64_t digest = 0;
  instance_list to_disable = {}, to_enable = {};
};

struct export_step {
  service_key service;
  instance copy;
  bool has_original = false;
  bool is_removal = false;
  address where = address_of(copy); ///< identifies it to the reconciler
  /// An override on the remote side keeps it disabled, and is outdated.
  bool lifts_override = false;
};

/// What the reconciler must know about a kind of remote side.
struct registry_traits {
  /// For how long its lists can lack a change that it has acknowledged.
  milliseconds listing_delay{0};
  /// Its operators' overrides outlast an instance, and apply to the next one at
  /// that address.
  bool has_overrides = false;
  /// Muster lists an import even beside an original at its address.
  bool lists_duplicates = false;
};

struct export_plan {
  std::vector<export_step> steps;
  /// These services must be read again before the next decision.
  std::vector<service_key> reads;
};

struct service_summary {
  service_key service;
  std::uint32_t remote_providers = 0, muster_providers = 0, held = 0;
  milliseconds lag{0};
  std::vector<std::string> problems = {};
};

/// Decides which copies of instances both sides of a bridge should have. An
/// import is a copy in Muster, and an export one on the remote side. Pure; it
/// lives for one term of the leader. A new one needs only the imports and
/// `held_services`.
///
/// Invariants:
/// - Only originals are copied, so nothing loops.
/// - Nothing changes in a namespace before it was read completely.
/// - An export is removed only after a recent read has shown its mark.
/// - A held removal ends only by a confirmation, or when the service has a
///   serving original again.
/// - An instance that was disabled on the remote side stays disabled when its
///   client moves, but only if the remote side also disables its export. No API
///   says whether an operator or the client itself has disabled it.
/// - An override that an instance has left behind on one side does not decide
///   for its copy.
/// - Once both sides are equal, no plan has a step.
class reconciler {
public:
  reconciler(std::string bridge_id, registry_traits traits)
      : id_(std::move(bridge_id)), traits_(traits) {}

  /// These adopt what a former leader has stored. Call them in this order, and
  /// before any observation.
  void load_holds(const std::set<service_key>& services);
  void load_imports(const service_key& key, const instance_list& copies,
                    std::uint64_t digest);

  void observe_local(const service_key& key, local_service local,
                     steady_time now);
  /// `read_at` is when the request was sent. Older reads are ignored.
  void observe_remote(const service_key& key, const instance_list& listed,
                      steady_time read_at, steady_time now);
  void observe_namespace(const std::string& space,
                         const service_listing& listed, steady_time read_at,
                         steady_time now);
  /// The remote side has failed, so it may have restarted and lost its clients.
  void note_outage(steady_time now) { outage_at_ = now; }
  /// This node has started. After a restore, it has no clients yet.
  void note_start(steady_time at) { started_at_ = at; }
  /// Returns the number of held copies that it has released.
  std::uint32_t confirm_removal(const service_key& key, steady_time now);
  /// The number of services whose confirmed removals are not written yet.
  std::uint32_t unfinished_confirmations() const;
  /// The services whose last copies stay until their removal is confirmed.
  const std::set<service_key>& held_services() const { return held_; }

  /// Each step must be reported, successful or not, before the next plan.
  std::vector<import_step> plan_imports(steady_time now,
                                        std::size_t instances_max);
  void finish(const import_step& step, const std::string& failure,
              steady_time now);
  export_plan plan_exports(steady_time now, std::size_t steps_max);
  void finish(const export_step& step, const std::string& failure,
              steady_time now);
  std::optional<steady_time> next_import() const;
  std::optional<steady_time> next_export() const;

  bool has_read(const std::string& space) const {
    return read_at_.contains(space);
  }
  std::vector<service_key> services() const;
  /// The exports that need heartbeats.
  std::vector<export_step> live_exports(const service_key& key) const;
  std::vector<service_summary> summarize(steady_time now) const;

private:
  struct copy_state {
    instance value;
    std::optional<steady_time> missing_since = {};
    bool follows_outage = false, is_mass = false, is_held = false;
  };
  using copy_map = std::map<address, copy_state>;

  /// The last write of an export, until a read has confirmed it.
  struct write_state {
    std::string mark; ///< empty for a removal
    steady_time at;
    unsigned attempts = 0;
    std::string failure;
  };

  struct service_state {
    steady_time read_at;
    instance_map remote; ///< its originals
    instance_map listed; ///< the exports that the remote side has
    local_service local;
    /// Until when an export may stand beside, or replace, the remote original
    /// of a client that has just registered in Muster.
    std::map<address, steady_time> arrivals;
    /// Until when an override at this address counts as left behind: on the
    /// remote side, and in Muster.
    std::map<address, steady_time> remote_leftovers, local_leftovers;
    copy_map imports, exports;
    std::uint64_t stored_digest = 0;
    std::string import_failure;
    std::map<address, write_state> writes;
    std::optional<steady_time> removal_check_at;
    /// A former leader has held its removal, and its exports are unknown yet.
    bool inherits_hold = false;
    /// Its removal was confirmed, and may not have been written yet.
    bool is_confirmed = false;
  };

  struct direction {
    copy_map service_state::*copies;
    std::map<service_key, steady_time> due = {};
    /// That happens at most once for each plan.
    bool has_counted_removals = false;

    void schedule(const service_key& key, steady_time at);
    std::vector<service_key> due_by(steady_time now);
    std::optional<steady_time> next() const;
  };

  using copy_function = instance (*)(instance, std::string_view);
  void follow(copy_map& copies, const instance_map& originals,
              copy_function make_copy, steady_time now,
              bool follows_outage) const;
  static copy_state inherit(const service_state& service, const instance& copy);
  void adopt_exports(service_state& service, steady_time now) const;
  void note_hold(const service_key& key, const service_state& service);
  void schedule(const service_key& key, steady_time now);
  void detect_mass_removal(direction& way, steady_time now);
  void expire(direction& way, const service_key& key, service_state& service,
              steady_time now);
  const instance* wanted_export(const service_state& service,
                                const address& where) const;
  void note_leftovers(service_state& service, const local_service& next,
                      steady_time now) const;
  instance_list wanted_imports(const service_state& service) const;
  void plan_overrides(service_state& service, import_step& step) const;
  bool owes_confirmed_removal(const service_state& service) const;
  instance_map exports_in(const instance_list& listed,
                          const service_state& service) const;
  void plan_export(const service_key& key, service_state& service,
                   steady_time now, export_plan& plan);
  bool needs_write(const service_key& key, service_state& service,
                   const address& where, steady_time now, bool& needs_read);

  const std::string id_;
  const registry_traits traits_;
  std::map<service_key, service_state> services_;
  std::map<std::string, steady_time> read_at_; ///< by namespace
  direction importing_{&service_state::imports};
  direction exporting_{&service_state::exports};
  std::set<service_key> held_;
  std::optional<steady_time> outage_at_, started_at_;
};

} // namespace muster::bridge
