#include "actors/core/federation/removal_guard.hpp"

#include <algorithm>

#include "actors/core/base/mass_removal.hpp"

namespace muster::federation {

void removal_guard::count(const wire::Home& home,
                          const wire::Found::ConfigRow& row,
                          const config_source& from) {
  // Without a source, this cluster could not store a confirmation either.
  if (!from || home.accepts_removals())
    return;
  if (row.digest() == 0) {
    removed_.insert(entry_key(entry_kind::config, row.key()));
    return;
  }
  auto& of = spaces_[home.space()];
  ++of.configs;
  if (row.received().digest() == row.digest()
      && !is_received_from(row, home.epoch(), from))
    of.has_other_source = true;
}

void removal_guard::hold(receiver::work& work, wire::Progress& progress) const {
  std::map<std::string, std::vector<const std::string*>> removals;
  for (const auto& key : work.absent)
    if (const auto config = config_in(key);
        config && spaces_.contains(config->space) && !removed_.contains(key))
      removals[config->space].push_back(&key);
  wire::Progress next;
  for (const auto& [space, keys] : removals) {
    const auto& of = spaces_.at(space);
    const bool is_mass = is_mass_removal(keys.size(), of.configs)
                         && (keys.size() >= mass_min || of.has_other_source);
    if (!is_mass && find_held(progress, space) == nullptr)
      continue;
    auto& held = *next.add_held();
    held.set_space(space);
    held.set_removals(keys.size());
    held.set_configs(of.configs);
    for (const auto* key : keys)
      work.entries.erase(*key);
  }
  progress.mutable_held()->Swap(next.mutable_held());
}

const wire::HeldRemoval* find_held(const wire::Progress& progress,
                                   std::string_view space) {
  const auto found =
      std::ranges::find(progress.held(), space, &wire::HeldRemoval::space);
  return found != progress.held().end() ? &*found : nullptr;
}

} // namespace muster::federation
