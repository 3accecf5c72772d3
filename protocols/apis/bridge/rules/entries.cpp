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

std::optional<entry_step> step_for(const entry_comparison& input,
                                   std::string_view key) {
  auto base = digest_in(input.bases, key);
  auto source = digest_in(input.remote.digests, key);
  auto target = digest_in(input.muster.digests, key);
  if (source == base && target == base)
    return std::nullopt;
  if (base.starts_with(held_mark))
    base.remove_prefix(1);
  if (input.writable == wire::MUSTER)
    std::swap(source, target);
  auto side = opposite(input.writable);
  const auto group =
      model::bridged::deciding_group(key.substr(0, key.find('/')));
  const bool is_shared = std::ranges::count(input.shared_groups, group) != 0;
  if (is_shared && source == base) {
    std::swap(source, target);
    side = input.writable;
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

} // namespace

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
  const auto removals =
      static_cast<std::size_t>(std::ranges::count_if(steps, removes_entry));
  const bool is_mass = is_mass_removal(removals, input.bases.size());
  for (auto& step : steps) {
    const bool was_held =
        digest_in(input.bases, step.key).starts_with(held_mark);
    step.is_held = (removes_entry(step) && (is_mass || was_held))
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
