#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "actors/api/catalog.hpp"
#include "protocols/apis/xds/mapping/hosts.hpp"
#include "protocols/apis/xds/rules/rule_set.hpp"
#include "protocols/apis/xds/server/hub.hpp"
#include "protocols/apis/xds/server/record_store.hpp"
#include "protocols/apis/xds/server/rule_configs.hpp"
#include "protocols/frontend/jobs/job.hpp"
#include "protocols/frontend/watch/service_feed.hpp"
#include "protocols/frontend/watch/watcher.hpp"

namespace muster::catalog {
struct document;
struct service;
} // namespace muster::catalog

namespace muster::xds {

/// Whether Consul's config entries are rules.
enum class consul_entries : std::uint8_t {
  apply,
  separate, ///< Consul has a registry of its own
  untrusted ///< anybody can write them, but services need a login
};

/// Follows the node's services and routing rules, encodes changes as xDS
/// resources, and publishes snapshots to the `hub` of client streams.
///
/// It runs as two supervised jobs on one event loop, which share its state. One
/// reads rule configs, which may have to wait for another node. The other
/// publishes, and never waits for that. The module starts and stops it.
///
/// Invariants:
/// - Both jobs subscribe before they read, so no change is missed.
/// - Only the publishing job resolves rules, so all services of a snapshot are
///   encoded with the same rules.
/// - A service is encoded only after its namespace's rules are loaded. The
///   first snapshot waits for all namespaces, or clients would drop services.
/// - A round that fails to encode a service requeues it and publishes nothing.
class feed : public std::enable_shared_from_this<feed> {
public:
  /// `pause` is the least time between two snapshots.
  feed(frontend::job_context context, api::row_watches& watches,
       std::shared_ptr<hub> to, mapping_settings settings,
       consul_entries entries, milliseconds pause);
  feed(const feed&) = delete;
  feed& operator=(const feed&) = delete;
  ~feed();

  void start();
  void stop();

private:
  class change_listener;
  struct namespace_state {
    rule_set rules;
    config_revisions revisions;
    /// The indexes of the stored versions that `rules` has.
    std::map<record_key, std::uint64_t> version_indexes;
    bool has_configs = false; ///< they have been read
    bool is_loaded = false;   ///< and resolved
    /// Services that are held back until the rules are loaded.
    std::set<service_key> waiting;
  };

  void listen();
  boost::asio::awaitable<bool> load_rules(frontend::job_round& round);
  boost::asio::awaitable<result<void>> load_namespace(std::string space);
  boost::asio::awaitable<result<void>> load_stored_versions(std::string space);
  result<rule_document> read_stored(const record_key& key,
                                    const record_body& body) const;
  void apply(const std::string& space, rule_configs read);
  boost::asio::awaitable<result<void>> replay_history(std::string space);
  service_ages ages() const;
  namespace_state& namespace_named(const std::string& space);

  boost::asio::awaitable<bool> publish(frontend::job_round& round);
  void follow_catalog();
  void follow_record(const record_key& key);
  result<rule_document> read_entry(std::string_view kind, std::string_view name,
                                   const record_body& version) const;
  void note_changed_destinations();
  void resolve_rules();
  std::set<std::string> warned_instances(const service_key& key);
  boost::asio::awaitable<bool> encode(service_key key);
  void store(const service_key& key, std::shared_ptr<service_resources> made,
             std::vector<std::string> problems);

  const frontend::job_context context_;
  const std::size_t thread_;
  const std::shared_ptr<frontend::watch_group> watchers_;
  const std::shared_ptr<hub> hub_;
  const consul_entries consul_entries_;
  const milliseconds pause_;
  frontend::job rules_job_, resources_job_;
  const std::shared_ptr<record_store> records_;
  std::unique_ptr<change_listener> listener_;

  // The work that is due.
  frontend::service_feed changed_services_{
      frontend::service_feed::start::with_rescan};
  bool has_catalog_changed_ = true;
  std::set<std::string> unread_namespaces_, unresolved_namespaces_;

  std::map<std::string, namespace_state> namespaces_;
  std::size_t unloaded_count_ = 0;
  api::catalog_ptr catalog_;
  /// The services with a subset that depends on checks, as last encoded.
  std::map<service_key, std::shared_ptr<const catalog::service>> checked_;

  namesake_index namesakes_;
  /// What Istio would miss is reported only once it has connected.
  bool serves_istio_ = false;

  registry_snapshot next_;
  bool is_next_new_ = true;
  bool may_records_differ_ = true;
  /// A service's age has changed, and clashing services must be re-encoded.
  bool are_hosts_unsettled_ = false;
  steady_time paused_until_{};
};

} // namespace muster::xds
