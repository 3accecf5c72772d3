#include "protocols/apis/nacos/codec/json_fields.hpp"

#include <cmath>

#include "actors/core/base/text.hpp"
#include "protocols/apis/nacos/codec/names.hpp"

namespace muster::nacos {

namespace {

using common::json_kind;
using common::json_value;

/// A double of smaller magnitude fits into a 64-bit integer.
constexpr double whole_end = 0x1p63;

/// Returns the trimmed text to convert, or "" for null and "null".
std::string_view word_of(const json_value& value) noexcept {
  const auto word = trim(value.text());
  return word == "null" ? std::string_view{} : word;
}

std::string_view without_plus(std::string_view number) noexcept {
  if (number.size() > 1 && number[0] == '+' && number[1] != '-')
    number.remove_prefix(1);
  return number;
}

bool is_fraction(std::string_view number) noexcept {
  return number.find_first_of(".eE") != std::string_view::npos;
}

std::optional<std::int64_t> cut_off(std::string_view number) noexcept {
  const auto value = parse_number<double>(number);
  if (!value || !(std::abs(*value) < whole_end))
    return std::nullopt;
  return static_cast<std::int64_t>(*value);
}

} // namespace

std::optional<bool> to_flag(const json_value& value) noexcept {
  if (value.is(json_kind::number)) {
    if (is_fraction(value.text()))
      return std::nullopt;
    return value.text().find_first_not_of("-0") != std::string_view::npos;
  }
  if (value.is_structure())
    return std::nullopt;
  const auto word = word_of(value);
  if (word == "true" || word == "True" || word == "TRUE")
    return true;
  if (word.empty() || word == "false" || word == "False" || word == "FALSE")
    return false;
  return std::nullopt;
}

std::optional<std::int64_t> to_whole(const json_value& value) noexcept {
  if (value.is(json_kind::null))
    return 0;
  if (value.is(json_kind::number))
    return is_fraction(value.text()) ? cut_off(value.text())
                                     : parse_number<std::int64_t>(value.text());
  if (!value.is(json_kind::text))
    return std::nullopt;
  const auto word = word_of(value);
  return word.empty() ? 0 : parse_number<std::int64_t>(without_plus(word));
}

std::optional<double> to_real(const json_value& value) noexcept {
  if (value.is(json_kind::null))
    return 0;
  if (!value.is(json_kind::number) && !value.is(json_kind::text))
    return std::nullopt;
  const auto word = word_of(value);
  if (word.empty())
    return 0;
  const auto number = parse_number<double>(without_plus(word));
  if (!number || !std::isfinite(*number))
    return std::nullopt;
  return *number + 0.0; // turns -0 into 0
}

std::optional<naming::metadata_map> to_texts(const json_value& value,
                                             null_members nulls) {
  if (value.is(json_kind::null))
    return naming::metadata_map{};
  if (!value.is(json_kind::object))
    return std::nullopt;
  std::vector<naming::metadata_map::value_type> entries;
  entries.reserve(value.members().size());
  for (const auto& [name, each] : value.members()) {
    if (each.is_structure())
      return std::nullopt;
    if (!each.is(json_kind::null))
      entries.emplace_back(name, each.text());
    else if (nulls == null_members::empty)
      entries.emplace_back(name, std::string_view{});
  }
  return naming::metadata_map::from(std::move(entries));
}

} // namespace muster::nacos
