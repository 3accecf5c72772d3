#include "protocols/apis/k8s/rules/ledger.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/base/mass_removal.hpp"

namespace muster::k8s {

const ledger::entry* ledger::find(const std::string& id) const {
  const auto found = entries_.find(id);
  return found != entries_.end() ? &found->second : nullptr;
}

std::size_t ledger::weight_of(const std::set<std::string>& ids) const {
  std::size_t sum = 0;
  for (const auto& id : ids)
    sum += entries_.at(id).weight;
  return sum;
}

std::size_t ledger::held_weight() const {
  return weight_of(held_);
}

void ledger::load(entry_map stored) {
  entries_ = std::move(stored);
  weight_ = 0;
  for (const auto& [id, one] : entries_)
    weight_ += one.weight;
  for (auto* ids : {&missing_, &held_})
    std::erase_if(*ids,
                  [this](const auto& id) { return !entries_.contains(id); });
}

void ledger::put(const std::string& id, entry stored) {
  erase(id);
  weight_ += stored.weight;
  entries_.emplace(id, std::move(stored));
}

void ledger::erase(const std::string& id) {
  set_missing(id, false);
  if (const auto was = entries_.extract(id))
    weight_ -= was.mapped().weight;
}

void ledger::set_missing(const std::string& id, bool is_missing) {
  if (is_missing && entries_.contains(id)) {
    missing_.insert(id);
    return;
  }
  missing_.erase(id);
  held_.erase(id);
  is_released_ = is_released_ && !held_.empty();
}

std::set<std::string>
ledger::removable(const std::vector<std::uint64_t>& lists) {
  const auto lost = weight_of(missing_);
  if (held_.empty() && !is_mass_removal(lost, weight_))
    return missing_;
  if (held_.size() != missing_.size()) {
    held_ = missing_;
    held_at_ = lists;
    is_released_ = false;
  }
  // A collection that could not be listed has caused no removal.
  const bool is_confirmed =
      std::ranges::equal(held_at_, lists, [](auto before, auto now) {
        return before == 0 || now > before;
      });
  return is_released_ || (is_confirmed && lost < weight_)
             ? missing_
             : std::set<std::string>();
}

} // namespace muster::k8s
