#include "actors/core/model/conflux/rules.hpp"

#include <algorithm>
#include <string>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/utf8.hpp"

namespace muster::model::releases {

using pb::conflux::Label;
using pb::conflux::Rule;

namespace {

result<void> check_word(std::string_view what, std::string_view text,
                        std::size_t bytes_max, std::string_view signs) {
  if (text.empty())
    return fail(errc::invalid_argument, std::string(what) + " is missing");
  if (text.size() > bytes_max || !ascii::is_made_of(text, signs))
    return fail(errc::invalid_argument,
                std::string(what) + " must have at most "
                    + std::to_string(bytes_max)
                    + " characters, using only letters, digits and "
                    + std::string(signs));
  if (text == "." || text == "..")
    return fail(errc::invalid_argument,
                std::string(what) + " cannot be . or ..");
  return {};
}

result<void> check_label(const Label& label) {
  MUSTER_TRY(check_word("the name of a label", label.name(),
                        label_name_bytes_max, "_-./"));
  const auto& value = label.value();
  const auto is_control = [](unsigned char c) { return c < 0x20 || c == 0x7f; };
  if (value.empty() || value.size() > label_value_bytes_max || !is_utf8(value)
      || std::ranges::any_of(value, is_control))
    return fail(errc::invalid_argument,
                "the value of label " + label.name()
                    + " must be one line of 1 to "
                    + std::to_string(label_value_bytes_max) + " bytes");
  return {};
}

} // namespace

result<void> check_part(std::string_view subject, std::string_view text) {
  return check_word(subject, text, part_bytes_max, "_-.");
}

result<void> check_name(const pb::conflux::Name& name) {
  // Because env has no dot, the group `app.env` identifies exactly one pair.
  for (const auto& fine :
       {check_part("tenant", name.tenant()), check_part("app", name.app()),
        check_word("env", name.env(), part_bytes_max, "_-"),
        check_word("name", name.name(), name_bytes_max, "_-.")})
    MUSTER_TRY(fine);
  return {};
}

result<void> check_labels(const label_list& labels) {
  if (labels.size() > labels_max)
    return fail(errc::invalid_argument,
                "a rule has at most " + std::to_string(labels_max) + " labels");
  for (int i = 0; i < labels.size(); ++i) {
    MUSTER_TRY(check_label(labels[i]));
    for (int k = 0; k < i; ++k)
      if (same_label_name(labels[k].name(), labels[i].name()))
        return fail(errc::invalid_argument,
                    "a rule names the label " + labels[i].name() + " twice");
  }
  return {};
}

result<void> check_rules(const rule_list& rules) {
  if (rules.size() > rules_max)
    return fail(errc::invalid_argument,
                "a config has at most " + std::to_string(rules_max) + " rules");
  for (const auto& rule : rules) {
    if (rule.version() == 0)
      return fail(errc::invalid_argument, "a rule names no version");
    if (rule.labels().empty() && &rule != default_rule(rules))
      return fail(errc::invalid_argument,
                  "only one rule can be without labels");
    MUSTER_TRY(check_labels(rule.labels()));
  }
  return {};
}

bool same_label_name(std::string_view a, std::string_view b) {
  return ascii::equal_ignoring_case(a, b);
}

bool has_labels(const label_list& labels, const label_list& wanted) {
  return std::all_of(wanted.begin(), wanted.end(), [&](const Label& one) {
    return std::any_of(labels.begin(), labels.end(), [&](const Label& other) {
      return one.value() == other.value()
             && same_label_name(one.name(), other.name());
    });
  });
}

std::string_view zone_in(const label_list& labels) {
  for (const auto& label : labels)
    if (same_label_name(label.name(), "zone"))
      return label.value();
  return {};
}

const Rule* match(const rule_list& rules, const label_list& labels) {
  const Rule* best = nullptr;
  for (const auto& rule : rules)
    if ((!best || rule.priority() > best->priority())
        && has_labels(labels, rule.labels()))
      best = &rule;
  return best;
}

const Rule* default_rule(const rule_list& rules) {
  for (const auto& rule : rules)
    if (rule.labels().empty())
      return &rule;
  return nullptr;
}

} // namespace muster::model::releases
