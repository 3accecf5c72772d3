#include "protocols/apis/bridge/rules/entries.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "actors/core/base/mass_removal.hpp"
#include "actors/core/base/md5.hpp"
#include "actors/core/model/config/shared_groups.hpp"
#include "actors/core/model/table.hpp"

namespace muster::bridge {

namespace {

std::string_view digest_in(const digest_map& digests, std::string_view key) {
  const auto found = digests.find(key);
  return found == digests.end() ? std::string_view() : found->second;
}

bool is_shared(const entry_comparison& input, std::string_view key) {
  return std::ranges::contains(
      input.shared_groups,
      model::bridged::deciding_group(key.substr(0, key.find('/'))));
}

std::optional<entry_step> step_for(const entry_comparison& input,
                                   std::string_view key) {
  auto base = digest_in(input.bases, key);
  auto source = digest_in(input.remote.digests, key);
  auto target = digest_in(input.muster.digests, key);
  if (source == base && target == base)
    return std::nullopt;
  base = without_hold_mark(base);
  const auto writable = input.writable_for(key);
  if (writable == wire::MUSTER)
    std::swap(source, target);
  auto side = opposite(writable);
  // The old system is emptied sooner or later, at any pace.
  const bool is_late_removal = writable == wire::MUSTER && target.empty();
  if (is_shared(input, key) && source == base && !is_late_removal) {
    std::swap(source, target);
    side = writable;
  }
  auto action = entry_action::replace;
  if (source == target)
    action = entry_action::record;
  else if (target == base || target.empty())
    action = entry_action::copy;
  else if (source.empty() && base.empty())
    action = entry_action::extra;
  return entry_step{std::string(key), action, side, std::string(source),
                    std::string(target)};
}

bool writes_entry(const entry_step& step) {
  return step.action == entry_action::copy
         || step.action == entry_action::replace;
}

bool removes_entry(const entry_step& step) {
  return writes_entry(step) && step.source_digest.empty();
}

/// Finds the changes that affect more than half of a scope, of a group, or of
/// all shared groups together.
class mass_detector {
public:
  mass_detector(const entry_comparison& input,
                const std::vector<entry_step>& steps)
      : input_(input) {
    for (const auto& [key, base] : input.bases)
      for (const auto& name : sets_of(key))
        ++sets_[name].entries;
    for (const auto& step : steps) {
      all_removals_ += removes_entry(step) ? 1 : 0;
      if (is_new_loss(step))
        for (const auto& name : sets_of(step.key))
          ++(removes_entry(step) ? sets_[name].removed
                                 : sets_[name].overwritten);
    }
  }

  /// Returns the mark with which the step is held, or 0.
  char hold_mark(const entry_step& step) const {
    const auto base = digest_in(input_.bases, step.key);
    if (!writes_entry(step) || step.target_digest.empty() || base.empty())
      return 0;
    const bool removes = removes_entry(step);
    const auto mark = removes ? held_mark : held_write_mark;
    const auto& source =
        step.target == wire::MUSTER ? input_.remote : input_.muster;
    const bool is_held =
        base.starts_with(mark) || base.starts_with(held_write_mark)
        || (removes
            && (source.digests.empty()
                || is_mass_removal(all_removals_, input_.bases.size())))
        || std::ranges::any_of(sets_of(step.key), [this](const auto& name) {
             return sets_.at(name).is_mass();
           });
    return is_held ? mark : '\0';
  }

private:
  /// Ordinary work changes a few entries at once.
  static constexpr std::size_t removals_min = 3, changes_min = 5;

  struct tally {
    std::size_t entries = 0, removed = 0, overwritten = 0;

    bool is_mass() const {
      const auto changed = removed + overwritten;
      return (removed >= removals_min || changed >= changes_min)
             && is_mass_removal(changed, entries);
    }
  };

  /// What is held already must not hold the changes that follow.
  bool is_new_loss(const entry_step& step) const {
    const auto base = digest_in(input_.bases, step.key);
    return writes_entry(step) && !step.target_digest.empty() && !base.empty()
           && !base.starts_with(held_write_mark)
           && !(base.starts_with(held_mark) && removes_entry(step));
  }

  /// Only the name of a group ends with a slash.
  std::vector<std::string> sets_of(std::string_view key) const {
    std::vector<std::string> names{"scope"};
    const auto slash = key.find('/', input_.prefix_size);
    if (slash != std::string_view::npos)
      names.emplace_back(key.substr(0, slash + 1));
    if (is_shared(input_, key))
      names.emplace_back("shared");
    return names;
  }

  const entry_comparison& input_;
  std::map<std::string, tally> sets_;
  std::size_t all_removals_ = 0;
};

} // namespace

std::string_view without_hold_mark(std::string_view base) {
  if (base.starts_with(held_mark) || base.starts_with(held_write_mark))
    base.remove_prefix(1);
  return base;
}

wire::Side entry_comparison::writable_for(std::string_view key) const {
  // Of the prefixes of one key, a longer one sorts later.
  auto side = writable;
  for (const auto& [prefix, own_side] : parts)
    if (key.starts_with(prefix))
      side = own_side;
  return side;
}

std::vector<entry_step> plan_entries(const entry_comparison& input) {
  std::set<std::string_view> keys;
  for (const auto* digests :
       {&input.remote.digests, &input.muster.digests, &input.bases})
    for (const auto& [key, digest] : *digests)
      if (!input.remote.skipped.contains(key)
          && !input.muster.skipped.contains(key))
        keys.insert(key);
  std::vector<entry_step> steps;
  for (const auto key : keys)
    if (auto step = step_for(input, key))
      steps.push_back(std::move(*step));
  if (steps.empty())
    return steps;
  const mass_detector masses(input, steps);
  for (auto& step : steps) {
    step.hold_mark = masses.hold_mark(step);
    step.is_held = step.hold_mark != 0
                   || (writes_entry(step) && input.is_restored
                       && step.target == wire::REMOTE);
  }
  return steps;
}

std::string conflict_id(std::string_view scope, std::string_view key,
                        std::string_view digest) {
  return plain_md5_hex(key_codec::encode(scope, key, digest)).substr(0, 16);
}

} // namespace muster::bridge
