#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/on_demand.hpp"
#include "actors/core/base/pointer_list.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/naming/publication.hpp"
#include "actors/core/naming/view.hpp"

/// One service: who publishes what, what is stored, and when things expire.
namespace muster::naming {

/// Times and bounds that hold where an instance's metadata says nothing else.
struct service_rules {
  milliseconds beat_interval{5'000};
  milliseconds unhealthy_after{15'000};
  milliseconds delete_after{30'000};
  /// False: heart-beat instances turn unhealthy but stay, until `client_kept`.
  bool expire_instances = true;
  /// A heart-beat client that is silent for so long goes, whatever its metadata
  /// say (Nacos' ClientConfig).
  milliseconds client_kept{180'000};
  /// Kept without hosts, watchers and record.
  milliseconds empty_kept{60'000};
  /// False: a service that exists (see `kind_fixed`) is never idle.
  bool forget_empty = true;
  /// How long a stream client's instances outlive a take-over unclaimed.
  milliseconds orphan_kept{15'000};
  /// And how long instances outlive the node that owned them: SDKs reconnect to
  /// another one and register anew within that time.
  milliseconds lost_owner_kept{30'000};
  /// And the process before on a node that stands alone: SDKs connect again within
  /// 5 s, and some register anew only each 30 s.
  milliseconds earlier_process_kept{40'000};
  /// A client that has just come from another connection may switch once more,
  /// as the Go SDK does. If its new connection ends within this time, its
  /// instances are kept for this time.
  milliseconds switching_kept{3'000};
  /// Kept overrides of an instance that is not there.
  milliseconds override_kept{60'000};
  std::size_t batch_max = 1'000;
  remote_use remote = remote_use::failover;
};

/// Where an instance is within its service; what overrides are keyed by.
struct instance_place {
  std::string ip;
  std::uint32_t port = 0;
  std::string cluster;
  auto operator<=>(const instance_place&) const = default;
};

/// Values an operator laid over an instance.
struct instance_override {
  std::optional<double> weight;
  std::optional<bool> enabled;
  metadata_map metadata; ///< merged over the registered keys
  /// How long it outlives its instance, or 0 for `override_kept`.
  std::uint32_t keep_seconds = 0;
};

/// An instance that is registered in the catalog of hosts, or synced from
/// another system.
struct catalog_instance {
  std::string id; ///< its host and its id there
  instance_ptr registered;
  /// When it has been critical for too long; none: it is not critical.
  std::optional<steady_time> lapses_at;
  bool is_synced = false;
};

/// By keys that sort in the catalog's order. Without a value, it was removed.
using catalog_changes
  = std::vector<std::pair<std::string, std::optional<catalog_instance>>>;

/// What partition 0 has of a service, as of one moment.
struct stored_service {
  std::optional<service_definition> definition; ///< absent: no record
  std::vector<instance_ptr> instances;          ///< persistent ones
  std::vector<std::pair<instance_place, instance_override>> overrides;
  catalog_changes synced = {};
};

/// What one command changed of that.
struct stored_change {
  struct endpoint {
    std::string ip;
    std::uint16_t port = 0;
    std::vector<instance_ptr> instances; ///< all that are there now
  };
  std::vector<endpoint> endpoints;
  /// Without a value, the override was removed.
  std::vector<std::pair<instance_place, std::optional<instance_override>>>
    overrides;
  std::optional<service_definition> definition = {}; ///< absent: unchanged
  catalog_changes synced = {};
};

/// What a client is told about its heart-beat.
struct beat_result {
  bool known = false; ///< false: register again
  milliseconds interval{};
};

/// Nacos' text for an instance of the kind that the service is not.
std::string kind_refusal(const service_key& key, bool is_ephemeral);

/// How a client's publication is kept alive.
enum class client_kind : std::uint8_t {
  heart_beat, ///< by beats; expires
  stream,     ///< by its connection, which the shell watches
  orphan,     ///< by nobody: its owner is gone; has to come back
  remote,     ///< by another node, which tells of its end
};

/// The state of one service. Owned by the service's actor, not thread-safe.
///
/// Changes are collected: `dirty()` says that readers should see something new,
/// `publish_view()` builds it. Reads no clock: `now` may not fall between calls.
/// After a crash a new core is brought up by `take_over()` and `load()`.
/// Errors are returned and leave the state as it was.
///
/// In a cluster (`shared`, which outlives it) it also holds what clients of
/// other nodes published, and says by `take_changes()` what others have to know.
/// Which publication wins where two nodes claim one is decided here.
class service_core {
public:
  service_core(service_key key, const service_rules& rules, steady_time now,
               const sharing* shared = nullptr);
  service_core(std::shared_ptr<const service_key> key,
               const service_rules& rules, steady_time now,
               const sharing* shared = nullptr);

  /// Starts from what the last core of this service published. Heart-beat
  /// clients get their full time anew, stream clients `orphan_kept`; or
  /// `earlier_process_kept` if the view has no version: this process has not
  /// published it.
  void take_over(const service_view& last, steady_time now);

  /// After `take_over`, if clients can come back only from `since` on: who was
  /// not heard after that has its full time from there.
  void await_clients(steady_time since);

  /// Replaces all stored parts.
  void load(stored_service stored, steady_time now);

  /// Replaces some stored parts, at a cost that does not depend on the others.
  void change_stored(stored_change change, steady_time now);

  /// Changes the catalog's instances. They are shown unless an own one has
  /// their address and port, fix no kind, and are told to no other node.
  void change_catalog(catalog_changes changes, steady_time now);

  /// Publishes a client's instances in place of its earlier ones, and of orphans
  /// with the same address, port and cluster; an empty list retracts.
  /// `failed_precondition`: the service is persistent; `invalid_argument`:
  /// time-outs below the interval; `resource_exhausted`: above `batch_max`.
  result<void> publish(const compact_string& client_id, client_kind kind,
                       const std::vector<instance_ptr>& instances,
                       steady_time now);

  /// Forgets a client's publication; false if there was none.
  bool retract(std::string_view client_id, steady_time now);

  /// The client's connection has ended. This retracts its instances, except as
  /// `service_rules::switching_kept` says.
  void disconnect(std::string_view client_id, steady_time now);

  /// What a client has published here, as registered.
  std::vector<instance_ptr> published_by(std::string_view client_id) const;

  /// Renews and heals; registers `full` if the client is unknown. A beat for a
  /// persistent instance is "known" and changes nothing. Errors as `publish`.
  result<beat_result> beat(std::string_view client_id,
                           const instance_ptr& full, steady_time now);

  /// Marks and removes what has not beaten in time.
  void expire(steady_time now);

  /// Another node's word on a publication. Taken if it is newer than what is
  /// known, and shown; an orphan becomes remote again. What this node holds alive
  /// itself it keeps, or claims anew, as `keeps` in service_sharing.cpp says;
  /// `responsible`: by the members, this client is for this node.
  void apply(const publication& p, bool responsible, steady_time now);

  /// Another node removed it: so does this one, if the other owned it or the
  /// client asked for it.
  void apply_removal(const publication& p, steady_time now);

  /// Its owner is gone, and this node is responsible: a heart-beat client gets
  /// its full time anew. What is owned here already is told anew, and gets its
  /// time anew if it was taken over and not heard since.
  void adopt(std::string_view client_id, std::uint64_t revision,
             steady_time now);

  /// Its owner is gone, others may be responsible.
  void abandon(std::string_view client_id, std::uint64_t revision,
               steady_time now);

  /// What others have to know since the last call; removals have no instances.
  /// An orphan that went unclaimed is told as a removal in its owner's name, and
  /// what was let go for another node's claim as that node published it.
  std::vector<publication_ptr> take_changes();

  /// The revision of a client's publication; 0 if there is none.
  std::uint64_t revision_of(std::string_view client_id) const;

  /// Whether somebody watches: keeps the service alive.
  void set_watched(bool watched, steady_time now);

  /// Forgets the kind of a service that has neither record nor hosts. False if
  /// it has (then nothing is changed).
  bool forget(steady_time now);

  /// The next moment at which `expire`, `is_idle` or `stale_overrides` may have
  /// something to say; nullopt = only after another change.
  std::optional<steady_time> next_deadline() const noexcept;

  /// Nobody would miss this service: no hosts, definition by hand or watchers
  /// for `empty_kept`. With `has_record()` the record is to be removed first.
  bool is_idle(steady_time now) const noexcept;

  /// Overrides whose instance has been away for as long as they are kept.
  std::vector<instance_place> stale_overrides(steady_time now) const;

  /// Whether this client drains the instance by registering it as disabled.
  /// A persistent instance needs no `client_id`.
  bool would_drain(const instance_place& place,
                   std::string_view client_id = {}) const;

  /// Whether removing the override does all that enabling the instance would.
  bool is_enabled_by_removal(const instance_place& place) const;

  bool dirty() const noexcept { return dirty_; }
  /// Builds what readers see now and clears `dirty`.
  service_view_ptr publish_view(wall_time now);

  const service_key& key() const noexcept { return *key_; }
  bool has_hosts() const noexcept {
    return !hosts_.empty() || !catalog_->by_key.empty()
           || !remote_->by_key.empty();
  }
  bool has_record() const noexcept { return has_record_; }
  /// Whether a registration or a record has fixed the kind: the service exists.
  bool kind_fixed() const noexcept { return kind_fixed_; }
  bool ephemeral() const noexcept { return definition_->ephemeral; }

private:
  using health = beat_health;

  /// A node holds millions. Only a client that has hosts is in `clients_`.
  struct client {
    pointer_list<const hosted_instance> hosts;
    steady_time seen{};
    /// For so long after `seen`, it has just come from another connection.
    std::uint32_t switching_ms = 0;
    client_kind kind = client_kind::stream;
    health state = health::as_registered;
    bool has_own_times : 1 = false; ///< its metadata overrides a timeout
    bool checked : 1 = true;        ///< its own metadata does not take it out
    bool untold = false;            ///< stands in `unsent_part::clients`

    steady_time switching_until() const noexcept {
      return seen + milliseconds(switching_ms);
    }
    const origin_ptr& from() const noexcept { return hosts.front()->from; }
  };
  using client_map =
      std::unordered_map<compact_string, client, text_hash, std::equal_to<>>;
  struct overlay {
    instance_override values;
    /// When it goes, if its instance is missing; nullopt while that is there.
    std::optional<steady_time> lapses_at;
  };

  using endpoint = std::pair<std::string, std::uint32_t>;
  /// The catalog's instances at one address and port.
  struct catalog_endpoint {
    /// Whether it is unhealthy, and its key. The first is shown: a process that
    /// came back with another ID has left a critical instance behind.
    std::set<std::pair<bool, std::string>> candidates;
    hosted_ptr shown; ///< in `catalog_part::merged`, or null
  };

  struct override_part {
    std::map<instance_place, overlay> by_place;
    /// The overrides that have `lapses_at`, by that time.
    std::set<std::pair<steady_time, instance_place>> away;
    /// Overrides whose instance may have come or gone since `touched`.
    std::vector<instance_place> moved;
  };
  struct catalog_part {
    std::map<std::string, catalog_instance> by_key;
    std::map<endpoint, catalog_endpoint> endpoints;
    /// When the instances will lapse, and their keys.
    std::set<std::pair<steady_time, std::string>> lapses;
    /// Those that lapse until then are shown so.
    steady_time lapsed_until{};
    /// The hosts of the last view, the value of `hosts_` at that time, and the
    /// endpoints that have changed since.
    host_list merged;
    host_list merged_own;
    std::set<endpoint> outdated;
  };
  /// What other nodes have yet to get. A standalone node has none.
  struct unsent_part {
    std::vector<compact_string> clients;
    std::vector<publication_ptr> removals;
  };
  /// The instances of other datacenters, by key and as a view lists them.
  struct remote_part {
    std::map<std::string, hosted_ptr> by_key;
    host_list hosts;
  };

  instance_ptr filled_in(const instance_ptr& in) const;
  result<void> check_publication(const std::vector<instance_ptr>& in) const;
  void place(const compact_string& client_id, client_kind kind, health state,
             const origin_ptr& from, const std::vector<instance_ptr>& instances,
             steady_time now);
  template <class Visit>
  void each_other_connection(const hosted_ptr& host, Visit visit);
  void replace_orphans(const client& c);
  hosted_ptr host(instance_ptr registered, const compact_string& client_id,
                  health state, const origin_ptr& from,
                  instance_source source = instance_source::own) const;
  instance_ptr marked_if_drained(const instance_ptr& in,
                                 std::string_view client_id) const;
  static host_list::iterator locate(const host_list& in, const hosted_ptr& host);
  static void insert_into(host_list& list, const hosted_ptr& host);
  void change_definition(service_definition definition);
  void add_persistent(const instance_ptr& one);
  void change_override(const instance_place& place,
                       std::optional<instance_override> values);
  void note_moved(const instance& one);
  host_list::iterator first_at(const instance_place& place) const;
  void insert(std::span<const hosted_ptr> hosts);
  void erase(std::span<const hosted_ptr> hosts);
  void set_health(client& c, health state);
  void host_anew(client& c, origin_ptr from);
  void own(client& c, bool taken);
  bool keeps(const client& c, const publication& p, bool responsible) const;
  void told(client& c);
  void told_removed(const client& c, bool asked);
  /// Without `before`, it is the origin of a new registration.
  origin_ptr own_origin(bool taken, const origin* before = nullptr) const;
  bool is_own(const client& c) const;
  void set_times(client& c) const;
  static milliseconds timeout_of(const client& c, std::string_view key,
                                 milliseconds fallback);
  bool is_checked(const client& c) const;
  std::optional<steady_time> removal_of(const client& c) const;
  std::optional<steady_time> deadline_of(const client& c) const;
  void note_deadline(const client& c);
  bool is_present(const instance_place& place) const;
  std::optional<steady_time> idle_at() const noexcept;
  void lay_overrides_anew();
  void track_absent_overrides(steady_time now);
  bool has_lapsed(const catalog_instance& one) const noexcept;
  void load_synced(catalog_changes all, steady_time now);
  void change_synced(catalog_changes changes, steady_time now);
  void change_remote(const std::string& key,
                     const std::optional<catalog_instance>& one);
  void add_remote(service_view& view) const;
  void merge_own_hosts();
  void merge_endpoint(const endpoint& where);
  void add_catalog(service_view& view);
  bool lapse_catalog(steady_time now);
  void touched(steady_time now);

  const std::shared_ptr<const service_key> key_;
  const service_rules& rules_;
  const sharing* const shared_;

  client_map clients_;
  host_list hosts_; ///< sorted as service_view::hosts
  on_demand<service_definition> definition_;
  on_demand<override_part> overrides_;
  on_demand<catalog_part> catalog_;
  on_demand<remote_part> remote_;
  on_demand<unsent_part> unsent_;

  /// Lower bound of all clients' next deadlines, or the maximum without any.
  steady_time next_expiry_ = steady_time::max();
  std::optional<steady_time> idle_since_;
  std::uint64_t version_ = 0;
  std::uint64_t last_ref_ms_ = 0;
  bool has_record_ = false;
  bool kind_fixed_ = false;
  /// False: no client is an orphan.
  bool has_orphans_ = false;
  bool watched_ = false;
  bool dirty_ = false;
};

} // namespace muster::naming
