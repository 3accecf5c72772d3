#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>

#include "actors/core/federation/stream.hpp"

namespace muster::federation {

/// Guards replicated configs against mass deletion. It holds back the removals
/// of one full comparison if the source datacenter (the home) lacks most of a
/// namespace, as after a rebuild or a restore. Removals that the home reports
/// one by one are never held. Pure; one owner.
class removal_guard {
public:
  /// Fewer removals are held only if the configs came from another source.
  static constexpr std::size_t mass_min = 10;

  /// Call it for each stored row of the followed namespaces.
  void count(const wire::Home& home, const wire::Found::ConfigRow& row,
             const config_source& from);

  /// Takes the held removals out of the work that ends the comparison, and
  /// replaces `progress.held`. A namespace that is held stays so until an
  /// operator decides, or the home has all its configs again.
  void hold(receiver::work& work, wire::Progress& progress) const;

private:
  struct counts {
    std::size_t configs = 0;
    bool has_other_source = false;
  };

  std::map<std::string, counts> spaces_;
  /// The entry keys of rows that only record a config that is gone.
  std::set<std::string> removed_;
};

/// Returns null if no removal in the namespace is held.
const wire::HeldRemoval* find_held(const wire::Progress& progress,
                                   std::string_view space);

} // namespace muster::federation
