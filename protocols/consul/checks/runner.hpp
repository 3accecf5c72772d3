#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/cluster/members.hpp"

namespace muster::catalog {
class book;
} // namespace muster::catalog

namespace muster::pb {
class CatalogChange;
} // namespace muster::pb

namespace muster::consul::checks {

/// What the runner works with. The functions are called on its thread, and must
/// not wait.
struct runner_parts {
  const clock& time;
  /// Null while this node does not serve or knows no leader: then nothing is
  /// checked, and times to live begin anew afterwards.
  std::function<std::shared_ptr<const muster::catalog::book>()> book;
  std::function<cluster::member_list_ptr()> members;
  /// Proposes changes, which may get lost: the book shows what came of them.
  std::function<void(const std::vector<pb::CatalogChange>&)> propose;
  /// That may be checked, between commas; empty: all but link-local ones.
  std::string networks;
};

/// Runs this node's share of the catalog's checks, on a thread of its own,
/// until it is destroyed.
class runner {
public:
  /// `invalid_argument`: a network is none.
  static result<std::unique_ptr<runner>> start(runner_parts parts);
  virtual ~runner() = default;
};

} // namespace muster::consul::checks
