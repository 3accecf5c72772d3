#include "actors/core/model/changes/writes.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "actors/core/base/utf8.hpp"
#include "actors/core/model/changes/lifecycle.hpp"
#include "actors/core/model/changes/served.hpp"

namespace muster::model::changes {

namespace {
namespace judging {

std::set<std::string> completed_in(const state_reader& before,
                                   const draft_state& after) {
  const auto is_completed = [](const std::optional<wire::Change>& row) {
    return row && row->status() == wire::Change::EXECUTED;
  };
  std::set<std::string> out;
  after.visit_changed([&](table_id table, std::string_view key) {
    if (table != change_table::id)
      return;
    if (const auto row = change_table::get(after, key);
        row && is_completed(row)
        && !is_completed(change_table::get(before, key)))
      out.insert(target_key(row->target()));
  });
  return out;
}

std::string source_in(const state_reader& before, const state_reader& after,
                      const wire::Target& target) {
  auto source = api_of(target).source_of(after, target);
  return source.empty() ? api_of(target).source_of(before, target) : source;
}

bool is_foreign(const state_reader& before, const state_reader& after,
                const wire::Target& target) {
  return api_of(target).is_written_elsewhere(before, target)
         || api_of(target).is_written_elsewhere(after, target);
}

/// Guesses the rest of the command from what the write would have done.
std::string arguments_for(const wire::Target& target, const part_list& parts) {
  if (parts.size() == 1 && parts[0].name() == "schema")
    return " --schema FILE";
  const bool is_gray = std::ranges::all_of(
      parts, [](const wire::Part& one) { return one.name().contains("gray"); });
  const std::string gray = is_gray ? " --gray..." : "";
  if (std::ranges::none_of(parts, &wire::Part::has_after))
    return " --delete" + gray;
  if (target.api() == wire::Target::APOLLO)
    return is_gray ? gray : " [--rollback|--merge]";
  return " --file FILE" + gray;
}

} // namespace judging
} // namespace

std::optional<pb::policies::Document>
missing_approval(const state_reader& before, const draft_state& after,
                 const policy_lookup& find_policy) {
  using namespace judging;
  const auto completed = completed_in(before, after);
  for (const auto& [key, target] : touched_by(before, after)) {
    const auto* policy = find_policy(scope_of(target));
    if (policy == nullptr || !needs_request(*policy, target)
        || completed.contains(key) || is_foreign(before, after, target))
      continue;
    const auto source = source_in(before, after, target);
    if (std::ranges::count(policy->trusted_sources(), source) != 0)
      continue;
    const auto parts =
        differences(served_by(before, target), served_by(after, target));
    if (parts.empty() || api_of(target).is_scheduled(before, after, target))
      continue;
    pb::policies::Document out;
    *out.mutable_scope() = policy->stamp().scope();
    out.set_config(to_utf8(path_of(target)));
    out.set_problem(to_utf8(
        std::string("this change needs ")
        + (policy->has_approval() ? "approval" : "a change request")
        + "; request it with `musterctl change create "
        + target_as_arguments(target) + arguments_for(target, parts) + '`'));
    return out;
  }
  return std::nullopt;
}

std::vector<wire::Notice> config_notices(const apply_step& step,
                                         const draft_state& after) {
  using namespace judging;
  std::vector<wire::Notice> out;
  if (!policies::announces_configs(step.state))
    return out;
  for (const auto& [key, target] : touched_by(step.state, after)) {
    if (is_foreign(step.state, after, target)
        || !source_in(step.state, after, target).empty())
      continue;
    auto was = served_by(step.state, target);
    auto is = served_by(after, target);
    // It needs approval, but clients do not get it.
    was.erase("schema");
    is.erase("schema");
    if (was == is)
      continue;
    auto& notice = out.emplace_back();
    notice.set_type(is.empty() ? "config.deleted" : "config.published");
    notice.set_time_ms(step.time_ms);
    *notice.mutable_scope() = scope_of(target);
    notice.set_subject(path_of(target));
    notice.set_actor(api_of(target).last_author(after, target));
  }
  return out;
}

} // namespace muster::model::changes
