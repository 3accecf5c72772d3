#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "actors/core/catalog/merged_snapshot.hpp"
#include "actors/core/federation/stream.hpp"
#include "protocols/apis/federation/site.hpp"
#include "protocols/frontend/watch/service_feed.hpp"

namespace muster::federation {

/// Keeps this node's change journal of the services and configs that the
/// cluster exports to other datacenters. It exists from the node's first stream
/// on, and is used on the module's event loop.
///
/// Invariants:
/// - Every change of `entries_` is journaled in the same step.
/// - Configs are journaled by key only; streams read their current content.
/// - If config changes were missed, the journal is reset.
/// - Each peer has at most one current stream, and `revision_` never decreases.
class exporter final : private frontend::watcher {
public:
  /// A stream's wake-up signal. A newer stream to the same peer replaces it.
  class subscription final : public frontend::watcher {
  public:
    subscription(exporter& of, std::string peer);
    subscription(const subscription&) = delete;
    subscription& operator=(const subscription&) = delete;
    ~subscription() override;
    bool is_replaced() const;

  private:
    exporter& of_;
    const std::string peer_;
  };

  explicit exporter(site& here);

  /// Applies the export settings in `state` if they are newer.
  void configure(const wire::State& state);
  void wake_streams();
  /// Brings the entries of services, and so the journal, up to date.
  boost::asio::awaitable<void> refresh();

  const journal& changes() const noexcept { return changes_; }
  /// The entries of services. An unknown key yields a deletion entry.
  listing services() const;
  wire::Entry service(const std::string& key) const;

private:
  void on_change(const frontend::row_change& change, std::size_t tag) override;
  void mark_exported();
  void find_catalog_changes();
  void refresh_one();
  std::shared_ptr<const catalog::service>
  find_exported(std::string_view name) const;
  void keep(wire::Entry entry);

  site& here_;
  journal changes_;
  std::map<std::string, subscription*> streams_; ///< by peer

  std::uint64_t revision_ = 0;
  std::vector<std::string> patterns_;
  std::set<std::string, std::less<>> spaces_;

  /// What is sent comes from here, so that it always matches the journal.
  std::map<std::string, wire::Entry> entries_;
  frontend::service_feed changed_services_;
  /// What `refresh` works through. Later changes wait for the next one.
  std::set<service_key> due_services_;
  std::set<std::string> due_names_; ///< in `catalog_`
  bool has_new_catalog_ = false;
  catalog::merged_snapshot_ptr catalog_;
};

} // namespace muster::federation
