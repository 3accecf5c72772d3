#include "tools/musterctl/policy/policy_edit.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>
#include <utility>

#include "actors/core/base/join.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl {

namespace {
namespace policy_editing {

namespace json = boost::json;

enum class shape : std::uint8_t {
  list,
  single,
  /// The other rules of its section cannot exist without it.
  section_head
};

struct rule_kind {
  std::string_view flag;
  std::string_view section; ///< empty for a field of the policy itself
  std::string_view field;
  shape form;
  std::string_view key = {}; ///< identifies an item that is an object
};

constexpr auto rule_kinds = std::to_array<rule_kind>({
    {"format", "", "formats", shape::list, "pattern"},
    {"schema", "", "schemas", shape::list, "pattern"},
    {"strict", "", "strict", shape::single},
    {"exempt", "", "exemptions", shape::list},
    {"trust", "", "trustedSources", shape::list},
    {"mask", "", "masks", shape::list},
    {"approvers", "approval", "role", shape::section_head},
    {"approvals", "approval", "count", shape::single},
    {"stages", "rollout", "stages", shape::section_head},
    {"query", "rollout", "checks", shape::list, "query"},
    {"service", "rollout", "services", shape::list},
    {"timed-only", "rollout", "timedOnly", shape::single},
});

const json::value& rule_in(json_ref policy, const rule_kind& kind) {
  return kind.section.empty() ? value_at(policy, kind.field)
                              : value_at(policy, {kind.section, kind.field});
}

/// The server also sends the fields that have their default value.
bool is_set(const json::value& rule) {
  const auto text = stringify(rule);
  return rule.is_string()
             ? !text.empty()
             : !text.empty() && text != "[]" && text != "false" && text != "0";
}

json::object& section_for(json::object& policy, const rule_kind& kind) {
  if (kind.section.empty())
    return policy;
  auto& section = policy[kind.section];
  return section.is_object() ? section.get_object() : section.emplace_object();
}

std::string item_key(const json::value& item, const rule_kind& kind) {
  return kind.key.empty() ? stringify(item) : stringify(item, kind.key);
}

/// New items take the place of those with the same key, because the first
/// matching format applies. The others go to the end.
json::array merged(const json::array& stored, json::array added,
                   const rule_kind& kind) {
  const auto named = added;
  json::array out;
  for (const auto& item : stored) {
    const auto has_other_key = [&](const json::value& other) {
      return item_key(other, kind) != item_key(item, kind);
    };
    if (std::ranges::all_of(named, has_other_key))
      out.push_back(item);
    auto* same =
        std::stable_partition(added.begin(), added.end(), has_other_key);
    out.insert(out.end(), same, added.end());
    added.erase(same, added.end());
  }
  out.insert(out.end(), added.begin(), added.end());
  return out;
}

/// `stored` is the policy before any removal, so their order does not matter.
result<void> remove_rule(json::object& policy, const json::object& stored,
                         const std::string& removal) {
  const auto mark = removal.find('=');
  const auto flag = removal.substr(0, mark);
  const auto* kind = std::ranges::find(rule_kinds, flag, &rule_kind::flag);
  if (kind == rule_kinds.end())
    return fail(errc::invalid_argument,
                "unknown rule '" + printable(flag) + "'; the rules are "
                    + join(rule_kinds, ", ", &rule_kind::flag));
  const bool has_key = mark != std::string::npos;
  if (has_key && kind->form != shape::list)
    return fail(errc::invalid_argument,
                "this rule has no pattern; use --remove " + flag);
  const auto is_named = [&](const json::value& item) {
    return item_key(item, *kind) == removal.substr(mark + 1);
  };
  if (has_key ? std::ranges::none_of(items_at(rule_in(stored, *kind)), is_named)
              : !is_set(rule_in(stored, *kind)))
    return fail(errc::not_found, "the policy has no rule '" + printable(removal)
                                     + "'; nothing was changed");
  if (!is_set(rule_in(policy, *kind)))
    return {};
  if (kind->form == shape::section_head) {
    policy.erase(kind->section);
  } else if (has_key) {
    auto& items = section_for(policy, *kind)[kind->field].as_array();
    items.erase(std::remove_if(items.begin(), items.end(), is_named),
                items.end());
  } else {
    section_for(policy, *kind).erase(kind->field);
  }
  return {};
}

} // namespace policy_editing
} // namespace

result<boost::json::value>
edit_policy(const boost::json::object& stored, const boost::json::value& named,
            const std::vector<std::string>& removals) {
  using namespace policy_editing;
  auto policy = stored;
  policy.erase("stamp");
  for (const auto& removal : removals)
    MUSTER_TRY(remove_rule(policy, stored, removal));
  for (const auto& kind : rule_kinds) {
    if (!is_set(rule_in(named, kind)))
      continue;
    auto& rule = section_for(policy, kind)[kind.field];
    if (kind.form == shape::list)
      rule = merged(items_at(rule), items_at(rule_in(named, kind)), kind);
    else
      rule = rule_in(named, kind);
  }
  if (const auto& files = value_at(named, "references"); !files.is_null())
    policy["references"] = files;
  for (const auto& kind : rule_kinds)
    if (kind.form == shape::section_head && policy.contains(kind.section)
        && !is_set(rule_in(policy, kind)))
      return fail(errc::invalid_argument,
                  "these rules need " + std::string(kind.flag)
                      + ", and the policy has none; add --"
                      + std::string(kind.flag));
  if (auto* approval = policy.if_contains("approval"))
    approval->as_object().emplace("count", 1);
  return boost::json::value(std::move(policy));
}

} // namespace muster::ctl
