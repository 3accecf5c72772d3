#include "actors/core/config/choose.hpp"

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/percent.hpp"
#include "actors/core/config/lists.hpp"
#include "actors/core/rollout/selection.hpp"

namespace muster::config {

namespace {

/// Whether `word` is exactly an element of a comma list: no trimming, no CIDR.
bool lists(std::string_view list, std::string_view word) noexcept {
  return any_element(list, ",",
                     [word](std::string_view one) { return one == word; });
}

/// `name=value,value`
struct condition {
  explicit condition(std::string_view text) noexcept {
    if (const auto sign = text.find('='); sign != std::string_view::npos) {
      name = ascii::trim(text.substr(0, sign), " ");
      values = text.substr(sign + 1);
    }
  }
  std::string_view name, values;
};

bool is_word(std::string_view text) noexcept {
  text = ascii::trim(text, " ");
  return !text.empty()
         && text.find_first_of("=&|,!<>()* \t\r\n") == std::string_view::npos;
}

bool meets(const labels& reader, const condition& wanted) noexcept {
  const auto value = reader.value_of(wanted.name);
  return !value.empty()
         && any_element(wanted.values, ",", [value](std::string_view one) {
              return ascii::trim(one, " ") == value;
            });
}

bool fits(const labels& reader, std::string_view expression) noexcept {
  return any_element(expression, "||", [&reader](std::string_view all) {
    return all_elements(all, "&&", [&reader](std::string_view one) {
      return meets(reader, condition(one));
    });
  });
}

bool fits_release(const labels& reader, std::string_view expression) noexcept {
  return all_elements(expression, "&&", [&reader](std::string_view one) {
    const condition wanted(one);
    const auto value = reader.value_in_any_case(wanted.name);
    return !value.empty() && percent_encode(value) == wanted.values;
  });
}

bool matches(const gray_version& gray, const labels& reader,
             std::string_view tag) noexcept {
  if (gray.rule_type == address_rule)
    return !reader.client_ip.empty()
           && lists(gray.expression, reader.client_ip);
  if (gray.rule_type == tag_rule)
    return !tag.empty() && gray.expression == tag;
  if (gray.rule_type == release_rule || gray.rule_type == withheld_rule)
    return reader.asked_tag.empty() && reader.value_in_any_case
           && fits_release(reader, gray.expression);
  return gray.rule_type == label_rule && reader.asked_tag.empty()
         && reader.value_of && fits(reader, gray.expression);
}

} // namespace

bool is_label_expression(std::string_view text) noexcept {
  return all_elements(text, "||", [](std::string_view all) {
    return all_elements(all, "&&", [](std::string_view one) {
      const condition parsed(one);
      return is_word(parsed.name) && all_elements(parsed.values, ",", is_word);
    });
  });
}

std::string_view zone_of(const labels& reader) noexcept {
  return reader.value_in_any_case ? reader.value_in_any_case("zone")
                                  : std::string_view{};
}

choice choose(const config_snapshot* snapshot, const labels& reader) noexcept {
  if (!snapshot)
    return {};
  const bool asked = !reader.asked_tag.empty();
  const auto tag = asked ? reader.asked_tag : reader.own_tag;
  for (const auto& gray : snapshot->grays)
    if (matches(*gray, reader, tag))
      return gray->rule_type == withheld_rule ? choice{}
                                              : choice{&gray->body, gray.get()};
  if (asked)
    return {};
  const auto* last =
      snapshot->grays.empty() ? nullptr : snapshot->grays.back().get();
  if (last == nullptr || last->rule_type != rollout_rule)
    return {snapshot->formal.get(), nullptr};
  const bool is_selected = rollout::selection::parse(last->expression)
                               .selects(reader.client_ip, zone_of(reader));
  return {is_selected ? &last->body : snapshot->formal.get(), nullptr, last};
}

} // namespace muster::config
