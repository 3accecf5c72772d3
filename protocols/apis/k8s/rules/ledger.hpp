#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace muster::k8s {

/// Tracks what was imported from Kubernetes, and holds back mass removals.
///
/// A watch event proves that an object is gone. Its absence from a list does
/// not, because the API server may have lost its data. So if more than half of
/// what is stored is missing, a further list must confirm that. If all is
/// missing, only an operator can. Pure; owned by its task.
class ledger {
public:
  struct entry {
    std::string object, target; ///< for the status
    std::uint64_t digest = 0;
    std::size_t weight = 0; ///< the number of instances, or 1 for a config
  };
  using entry_map = std::map<std::string, entry, std::less<>>;

  const entry_map& entries() const noexcept { return entries_; }
  const entry* find(const std::string& id) const;
  std::size_t weight() const noexcept { return weight_; }
  std::size_t held_weight() const;

  void load(entry_map stored);
  void put(const std::string& id, entry stored);
  void erase(const std::string& id);

  void set_missing(const std::string& id, bool is_missing);
  bool is_missing(const std::string& id) const { return missing_.contains(id); }
  /// Returns the missing entries that may be removed now. `lists` has the
  /// number of complete lists of each collection so far.
  std::set<std::string> removable(const std::vector<std::uint64_t>& lists);
  /// An operator confirms the removals that are held back.
  void release() { is_released_ = !held_.empty(); }

private:
  std::size_t weight_of(const std::set<std::string>& ids) const;

  entry_map entries_;
  std::size_t weight_ = 0;
  std::set<std::string> missing_, held_; ///< the second is part of the first
  std::vector<std::uint64_t> held_at_;
  bool is_released_ = false;
};

} // namespace muster::k8s
