#include "protocols/base/fields/strict_field.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <iterator>

#include <boost/json/serialize.hpp>

#include "actors/core/base/utf8.hpp"
#include "protocols/base/filter/literals.hpp"

namespace muster {

constexpr std::size_t field_text_max = 4096;
constexpr milliseconds field_duration_max = std::chrono::days{365};

namespace {

bool has_set_value(const boost::json::value& value) {
  if (const auto* members = value.if_object())
    return std::ranges::any_of(*members, [](const auto& member) {
      return has_set_value(member.value());
    });
  if (const auto* items = value.if_array())
    return std::ranges::any_of(*items, has_set_value);
  if (const auto* text = value.if_string())
    return !text->empty();
  return !value.is_null() && value != boost::json::value(false)
         && value != boost::json::value(0);
}

} // namespace

bool strict_field::use() const {
  if (value_ != nullptr && used_ != nullptr)
    used_->insert(value_);
  return value_ != nullptr;
}

strict_field strict_field::member_field(std::string_view name,
                                        const boost::json::value* value) const {
  return strict_field(
      value, path_ + (path_.empty() ? "" : ".") + to_utf8(name.substr(0, 64)),
      used_);
}

strict_field strict_field::item_field(std::size_t position) const {
  return strict_field(&value_->get_array()[position],
                      path_ + "[" + std::to_string(position) + "]", used_);
}

std::vector<std::string> strict_field::unused_paths() const {
  if (value_ == nullptr || !has_set_value(*value_))
    return {};
  if (!used_->contains(value_))
    return {path_};
  std::vector<std::string> paths;
  const auto add = [&paths](const strict_field& part) {
    std::ranges::move(part.unused_paths(), std::back_inserter(paths));
  };
  if (const auto* fields = value_->if_object())
    for (const auto& field : *fields)
      add(member_field(field.key(), &field.value()));
  if (const auto* list = value_->if_array())
    for (std::size_t position = 0; position < list->size(); ++position)
      add(item_field(position));
  return paths;
}

void strict_field::reject(std::string_view cause) const {
  throw invalid_field(path_ + (path_.empty() ? "" : ": ") + std::string(cause));
}

const strict_field& strict_field::required() const {
  if (value_ == nullptr || (value_->is_string() && value_->get_string().empty())
      || (value_->is_array() && value_->get_array().empty()))
    reject("a value is required");
  return *this;
}

const strict_field&
strict_field::with_only(std::initializer_list<std::string_view> known) const {
  for (const auto& [name, value] : members())
    if (std::ranges::find(known, name) == known.end())
      value.reject("this field is not supported");
  return *this;
}

strict_field strict_field::operator[](std::string_view name) const {
  if (use() && !value_->is_object())
    reject("expected a mapping");
  return member_field(name, value_ != nullptr
                                ? value_->get_object().if_contains(name)
                                : nullptr);
}

std::vector<strict_field> strict_field::items() const {
  std::vector<strict_field> out;
  if (!use())
    return out;
  if (!value_->is_array())
    reject("expected a list");
  if (value_->get_array().size() > field_items_max)
    reject("more than " + std::to_string(field_items_max) + " items");
  while (out.size() < value_->get_array().size())
    out.push_back(item_field(out.size()));
  return out;
}

std::vector<std::pair<std::string, strict_field>>
strict_field::members() const {
  std::vector<std::pair<std::string, strict_field>> out;
  if (!use())
    return out;
  if (!value_->is_object())
    reject("expected a mapping");
  if (value_->get_object().size() > field_items_max)
    reject("more than " + std::to_string(field_items_max) + " fields");
  for (const auto& each : value_->get_object())
    out.emplace_back(each.key(), (*this)[each.key()]);
  return out;
}

std::string strict_field::text() const {
  if (!use())
    return {};
  if (value_->is_structured())
    reject("expected a string");
  // YAML reads 1.10 as the number 1.1.
  if (value_->is_double())
    reject("expected a string; put the number in quotes");
  auto out = value_->is_string() ? std::string(value_->get_string().subview())
                                 : boost::json::serialize(*value_);
  if (out.size() > field_text_max)
    reject("longer than " + std::to_string(field_text_max) + " bytes");
  const auto is_control = [](char c) {
    return static_cast<unsigned char>(c) < ' ' || c == '\x7f';
  };
  if (!is_utf8(out) || std::ranges::any_of(out, is_control))
    reject("expected one line of UTF-8 without control characters");
  return out;
}

bool strict_field::flag() const {
  if (use() && !value_->is_bool())
    reject("expected true or false");
  return value_ != nullptr && value_->get_bool();
}

double strict_field::real(double low, double high) const {
  if (!use())
    return 0;
  const auto out = value_->is_number() ? value_->to_number<double>() : -1;
  if (!value_->is_number() || out < low || out > high)
    reject("expected a number from " + std::to_string(std::llround(low))
           + " to " + std::to_string(std::llround(high)));
  return out;
}

std::optional<std::uint32_t> strict_field::count(std::uint32_t low,
                                                 std::uint32_t high) const {
  if (!use())
    return std::nullopt;
  const auto out = real(low, high);
  if (std::floor(out) < out)
    reject("expected a whole number");
  return static_cast<std::uint32_t>(out);
}

std::optional<milliseconds> strict_field::duration(milliseconds low) const {
  if (!use())
    return std::nullopt;
  const auto read = filter::read_duration(text());
  if (!read)
    reject("expected a duration such as 250ms or 1.5s");
  const auto out = std::chrono::ceil<milliseconds>(*read);
  if (out < low || out > field_duration_max)
    reject("expected a duration from " + std::to_string(low.count())
           + "ms to one year");
  return out;
}

} // namespace muster
