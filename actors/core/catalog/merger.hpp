#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/catalog/book.hpp"
#include "actors/core/naming/view.hpp"
#include "muster/query.pb.h"

namespace muster::catalog {

/// Keeps a book of the stored hosts together with the instances of services,
/// which are stored elsewhere or not at all, and with what operators of
/// services laid over stored ones. Groups of rows that these have a part in
/// have stamps (stamps.hpp) for indexes. Pure; not thread-safe.
class merger {
public:
  /// `tags`: that all instances of services have.
  explicit merger(std::vector<std::string> tags) : tags_(std::move(tags)) {}

  /// A service of the default namespace is so now; null: it is gone.
  void see(const service_key& key, naming::service_view_ptr view);

  /// Takes in what was seen, and `changed`, by which the last stored book
  /// became this one. Gives the rows in which the merged one has changed.
  pb::Rows merge(const book& stored, const pb::Rows& changed, wall_time now);

  /// Null: it is the stored one.
  const book_ptr& merged() const noexcept { return merged_; }

private:
  /// Host and id.
  using place = std::pair<std::string, std::string>;
  struct added {
    naming::instance_ptr from;
    std::string service; ///< as the catalog spells it
    /// It is stored, and `from` is what operators made of it.
    naming::instance_ptr overrides = {};
    std::uint64_t service_sum = 0;
    std::uint64_t check_sum = 0;
    std::uint64_t counted = 0; ///< its part of `same_name::sum`
  };
  using added_map = std::map<place, added>;
  /// Address and port. What is shown for one does not depend on the others.
  using endpoint = std::pair<std::string, std::uint32_t>;
  using view_map = std::map<service_key, naming::service_view_ptr>;
  /// All that have one name in the catalog, which knows no letter case.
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
    std::uint64_t sum = 0; ///< 0: it is stored
  };
  struct stamped {
    std::uint64_t sum = 0; ///< over what is added
    std::uint64_t stamp = 0;
    std::uint64_t over = 0; ///< the sum and the stored index that it stands for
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
  book_ptr merged_;
  std::map<std::string, same_name> names_;
  /// The last view of large services that add nothing to the catalog.
  view_map idle_views_;
  std::map<std::string, used_host> hosts_;
  /// Address and name of the hosts that somebody registered.
  std::set<place> registered_;
  std::map<std::string, stamped, std::less<>> groups_;
  /// Groups without anything added, and when they go back to stored indexes.
  std::map<std::string, wall_time> fading_;

  /// Of the next, or the current, `merge`.
  const book* stored_ = nullptr;
  pb::Rows out_;
  std::set<std::string> due_names_, due_hosts_, due_groups_;
};

} // namespace muster::catalog
