#include "protocols/apis/apollo/structure/known_settings.hpp"

#include <algorithm>
#include <cstdint>

#include "actors/core/base/text.hpp"
#include "actors/core/model/apollo/known_settings.hpp"
#include "actors/core/model/apollo/names.hpp"
#include "protocols/apis/apollo/lists.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::apollo::structure {

namespace {

using model::apollo::find_setting;
using model::apollo::known_setting;
using model::apollo::takes;

std::string why_unknown(bool is_portal_setting, std::string_view name) {
  std::string out(name);
  if (find_setting(!is_portal_setting, name) != nullptr)
    return out + " is a setting of "
           + (is_portal_setting ? "an environment (config-db)"
                                : "the portal (portal-db)");
  out += " has no effect in Muster. Supported settings:";
  for (const auto& one : model::apollo::known_settings(is_portal_setting))
    out.append(" ").append(one.name);
  return out;
}

bool is_in_range(const known_setting& of, std::string_view text) {
  const auto number = parse_number<std::int64_t>(text);
  return number && *number >= of.least && *number <= of.most;
}

bool is_numbers_by_name(const known_setting& of, std::string_view text) {
  // Apollo's manual writes ids without quotes: `{1:200,3:20}`.
  std::string quoted(text);
  if (!text.contains('"') && text.contains(':')
      && text.find_first_not_of("{}0123456789:, ") == std::string_view::npos) {
    quoted.clear();
    for (const auto c : text)
      quoted.append(c == ':' ? "\"" : "")
          .append(1, c)
          .append(c == '{' || c == ',' ? "\"" : "");
  }
  const auto read = common::parse_json(quoted);
  return read && (*read)->is(common::json_kind::object)
         && std::ranges::all_of((*read)->members(), [&](const auto& member) {
              return is_in_range(of, member.value.text());
            });
}

bool is_organizations(std::string_view text) {
  const auto read = common::parse_json(text);
  return read && (*read)->is(common::json_kind::array)
         && std::ranges::all_of((*read)->items(), [&](const auto& one) {
              return !common::blank(one["orgId"].text())
                     && !common::blank(one["orgName"].text());
            });
}

/// Returns a description of the expected value, or "" if `value` is valid.
std::string wish_of(const known_setting& one, std::string_view value) {
  const auto unless = [](bool fits, const std::string& wish) {
    return fits ? std::string() : wish;
  };
  const auto range =
      " from " + std::to_string(one.least) + " to " + std::to_string(one.most);
  switch (one.value) {
  case takes::flag:
    return unless(common::same_letters(value, "true")
                      || common::same_letters(value, "false"),
                  "true or false");
  case takes::number:
    return unless(is_in_range(one, value), "a whole number" + range);
  case takes::number_or_none:
    return unless(value == "-1" || is_in_range(one, value),
                  "-1 or a whole number" + range);
  case takes::numbers_by_name:
    return unless(is_numbers_by_name(one, value),
                  "a JSON object of whole numbers" + range);
  case takes::names:
    return unless(
        std::ranges::all_of(split_comma_list(value), &model::apollo::is_name),
        "a comma-separated list of names");
  case takes::words:
    return {};
  case takes::organizations:
    return unless(is_organizations(value),
                  "a JSON list of objects with orgId and orgName");
  }
  return {};
}

} // namespace

result<std::string> checked_setting(bool is_portal_setting,
                                    std::string_view name,
                                    std::string_view value) {
  const auto* one = find_setting(is_portal_setting, name);
  if (one == nullptr)
    return fail(errc::invalid_argument, why_unknown(is_portal_setting, name));
  if (constexpr std::string_view mark = "\xEF\xBB\xBF"; value.starts_with(mark))
    value.remove_prefix(mark.size());
  value = common::trim(value);
  if (const auto wish = wish_of(*one, value); !wish.empty())
    return fail(errc::invalid_argument, std::string(name) + " must be " + wish);
  return std::string(value);
}

} // namespace muster::apollo::structure
