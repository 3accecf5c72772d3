#pragma once

#include <set>
#include <string>
#include <utility>

#include "actors/core/model/apollo/names.hpp"

namespace muster::apollo {

/// Which namespaces an Apollo access key protects, as far as one request needs
/// to know. All names are in lower case.
struct guarded_apps {
  using name_pair = std::pair<std::string, std::string>;

  /// The only application whose keys were read, unless `has_all_apps`.
  std::string app;
  bool has_all_apps = false;
  /// Application and environment of each key that is enforced.
  std::set<name_pair> keys;
  /// Application and name of public namespaces, which clients read without a
  /// key.
  std::set<name_pair> public_names;

  /// True also for an application whose keys were not read.
  bool guards(const pb::apollo::Place& where) const {
    using model::apollo::lower;
    const auto owner = lower(where.app());
    if (!has_all_apps && owner != app)
      return true;
    return keys.contains({owner, lower(where.env())})
           && !public_names.contains({owner, lower(where.name())});
  }
};

} // namespace muster::apollo
