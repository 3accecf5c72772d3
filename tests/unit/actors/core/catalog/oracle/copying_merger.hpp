#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/catalog/table_snapshot.hpp"
#include "actors/core/naming/view.hpp"
#include "muster/query.pb.h"

namespace muster::catalog::copying {

/// The oracle for `catalog::merger`. It is the merger of the released versions,
/// which copies every instance into the rows of a `table_snapshot`. Clients can
/// switch between those and today's, so even the stamps must be the same.
class merger {
public:
  /// `tags` are added to every service instance.
  explicit merger(std::vector<std::string> tags) : tags_(std::move(tags)) {}

  /// Records the view of a service in the default namespace; null removes it.
  void see(const service_key& key, naming::service_view_ptr view);

  /// Merges the recorded views and `changed`, the rows that led from the last
  /// stored snapshot to `stored`. Returns the changed rows of the merged one.
  pb::Rows merge(const table_snapshot& stored, const pb::Rows& changed,
                 wall_time now);

  /// Returns null if the merged snapshot is the stored one.
  const table_snapshot_ptr& merged() const noexcept { return merged_; }

private:
  /// A host name and an instance ID.
  using place = std::pair<std::string, std::string>;
  struct added {
    naming::instance_ptr from;
    std::string service; ///< as the catalog spells it
    /// Set if the instance is stored; `from` then has the operators' changes.
    naming::instance_ptr overrides = {};
    std::uint64_t service_sum = 0;
    std::uint64_t check_sum = 0;
    std::uint64_t counted = 0; ///< its part of `same_name::sum`
  };
  using added_map = std::map<place, added>;
  /// An address and a port. Each endpoint is merged independently.
  using endpoint = std::pair<std::string, std::uint32_t>;
  using view_map = std::map<service_key, naming::service_view_ptr>;
  /// The services that share one catalog name, which is case-insensitive.
  struct same_name {
    view_map views;
    /// The views and the stored service that `shown` was made from.
    view_map shown_views;
    std::shared_ptr<const service> stored;
    std::set<std::pair<endpoint, place>> stored_places;
    std::map<endpoint, added_map> wanted;
    /// The reverse of `wanted`. Two addresses can lead to one host.
    std::set<std::pair<place, endpoint>> claims;
    added_map shown;
    std::uint64_t sum = 0;
    bool has_host_changed = false; ///< all endpoints must be merged again
  };
  struct used_host {
    std::string address;
    std::size_t instances = 0;
    std::uint64_t sum = 0; ///< 0 if the host is stored
  };
  struct stamped {
    std::uint64_t sum = 0; ///< checksum of the added rows
    std::uint64_t stamp = 0;
    std::uint64_t over = 0; ///< the checksum and stored index it represents
  };

  void begin();
  void pass_on(const pb::Rows::Row& row);
  void note_host(const std::string& name);
  void note_services_on(const host& on);
  bool adds_something(const service_key& key,
                      const naming::service_view_ptr& view);
  std::set<endpoint> changed_endpoints(const std::string& name,
                                       same_name& of) const;
  added_map wanted(const same_name& of, const endpoint& where) const;
  std::set<place> update_claims(const std::string& name, same_name& of) const;
  void show(const std::string& name);
  void add(const place& at, added& one);
  void lay_over(const place& at, added& one);
  void remove(const place& at, const added& one);
  void show_stored(const place& at);
  void show_host(const std::string& name);
  void count(std::string_view group, std::uint64_t difference);
  void stamp(const std::string& group, wall_time now);

  std::vector<std::string> tags_;
  table_snapshot_ptr merged_;
  std::map<std::string, same_name> names_;
  /// The last view of large services that add nothing to the catalog.
  view_map idle_views_;
  std::map<std::string, used_host> hosts_;
  /// The addresses and names of explicitly registered hosts.
  std::set<place> registered_;
  std::map<std::string, stamped, std::less<>> groups_;
  /// Groups with no merged rows left, and when they revert to stored indexes.
  std::map<std::string, wall_time> fading_;

  /// The state of the current or the next call to `merge`.
  const table_snapshot* stored_ = nullptr;
  pb::Rows out_;
  std::set<std::string> due_names_, due_hosts_, due_groups_;
};

} // namespace muster::catalog::copying
