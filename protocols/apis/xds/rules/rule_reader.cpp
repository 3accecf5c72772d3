#include "protocols/apis/xds/rules/rule_reader.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>

#include <boost/json/serialize.hpp>
#include <re2/re2.h>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/apis/xds/rules/header_values.hpp"
#include "protocols/base/filter/literals.hpp"

namespace muster::xds {

namespace {

constexpr std::size_t rule_text_max = 4096;
constexpr std::size_t token_size_max = 256;
constexpr milliseconds rule_duration_max = std::chrono::days{365};
/// Envoy's limit is 100, and its version of RE2 may count differently.
constexpr int regex_program_max = 96;

constexpr std::string_view retry_conditions[] = {"5xx",
                                                 "gateway-error",
                                                 "reset",
                                                 "reset-before-request",
                                                 "connect-failure",
                                                 "envoy-ratelimited",
                                                 "retriable-4xx",
                                                 "refused-stream",
                                                 "retriable-status-codes",
                                                 "cancelled",
                                                 "deadline-exceeded",
                                                 "internal",
                                                 "resource-exhausted",
                                                 "unavailable"};

void check_regex(const rule_field& at, const std::string& pattern) {
  RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(std::int64_t{256} << 10U);
  const RE2 compiled(pattern, options);
  if (!compiled.ok())
    at.reject("invalid regular expression: " + to_utf8(compiled.error()));
  if (compiled.ProgramSize() > regex_program_max)
    at.reject("the regular expression is too complex for Envoy: its program "
              "size is "
              + std::to_string(compiled.ProgramSize()) + ", and the limit is "
              + std::to_string(regex_program_max));
}

std::string editable_header(const rule_field& at, std::string_view name) {
  auto out = checked_header_name(at, name);
  if (out.starts_with(':') || out == "host")
    at.reject("the header " + filter::quote(out) + " cannot be changed");
  return out;
}

} // namespace

void rule_field::reject(std::string_view cause) const {
  throw invalid_rule(path_ + (path_.empty() ? "" : ": ") + std::string(cause));
}

const rule_field& rule_field::required() const {
  if (value_ == nullptr || (value_->is_string() && value_->get_string().empty())
      || (value_->is_array() && value_->get_array().empty()))
    reject("a value is required");
  return *this;
}

const rule_field&
rule_field::with_only(std::initializer_list<std::string_view> known) const {
  for (const auto& [name, value] : members())
    if (std::ranges::find(known, name) == known.end())
      value.reject("this field is not supported");
  return *this;
}

rule_field rule_field::operator[](std::string_view name) const {
  if (value_ != nullptr && !value_->is_object())
    reject("expected a mapping");
  return rule_field(
      value_ != nullptr ? value_->get_object().if_contains(name) : nullptr,
      path_ + (path_.empty() ? "" : ".") + to_utf8(name.substr(0, 64)));
}

std::vector<rule_field> rule_field::items() const {
  std::vector<rule_field> out;
  if (value_ == nullptr)
    return out;
  if (!value_->is_array())
    reject("expected a list");
  if (value_->get_array().size() > rule_items_max)
    reject("more than " + std::to_string(rule_items_max) + " items");
  for (const auto& each : value_->get_array())
    out.emplace_back(&each, path_ + "[" + std::to_string(out.size()) + "]");
  return out;
}

std::vector<std::pair<std::string, rule_field>> rule_field::members() const {
  std::vector<std::pair<std::string, rule_field>> out;
  if (value_ == nullptr)
    return out;
  if (!value_->is_object())
    reject("expected a mapping");
  if (value_->get_object().size() > rule_items_max)
    reject("more than " + std::to_string(rule_items_max) + " fields");
  for (const auto& each : value_->get_object())
    out.emplace_back(each.key(), (*this)[each.key()]);
  return out;
}

std::string rule_field::text() const {
  if (value_ == nullptr)
    return {};
  if (value_->is_structured())
    reject("expected a string");
  // YAML reads 1.10 as the number 1.1.
  if (value_->is_double())
    reject("expected a string; put the number in quotes");
  auto out = value_->is_string() ? std::string(value_->get_string().subview())
                                 : boost::json::serialize(*value_);
  if (out.size() > rule_text_max)
    reject("longer than " + std::to_string(rule_text_max) + " bytes");
  const auto is_control = [](char c) {
    return static_cast<unsigned char>(c) < ' ' || c == '\x7f';
  };
  if (!is_utf8(out) || std::ranges::any_of(out, is_control))
    reject("expected one line of UTF-8 without control characters");
  return out;
}

bool rule_field::flag() const {
  if (value_ != nullptr && !value_->is_bool())
    reject("expected true or false");
  return value_ != nullptr && value_->get_bool();
}

double rule_field::real(double low, double high) const {
  if (value_ == nullptr)
    return 0;
  const auto out = value_->is_number() ? value_->to_number<double>() : -1;
  if (!value_->is_number() || out < low || out > high)
    reject("expected a number from " + std::to_string(std::llround(low))
           + " to " + std::to_string(std::llround(high)));
  return out;
}

std::optional<std::uint32_t> rule_field::count(std::uint32_t low,
                                               std::uint32_t high) const {
  if (value_ == nullptr)
    return std::nullopt;
  const auto out = real(low, high);
  if (std::floor(out) < out)
    reject("expected a whole number");
  return static_cast<std::uint32_t>(out);
}

std::optional<milliseconds> rule_field::duration(milliseconds low) const {
  if (value_ == nullptr)
    return std::nullopt;
  const auto read = filter::read_duration(text());
  if (!read)
    reject("expected a duration such as 250ms or 1.5s");
  const auto out = std::chrono::ceil<milliseconds>(*read);
  if (out < low || out > rule_duration_max)
    reject("expected a duration from " + std::to_string(low.count())
           + "ms to one year");
  return out;
}

bool is_token(std::string_view name) noexcept {
  return !name.empty() && name.size() <= token_size_max
         && ascii::is_made_of(name, "!#$%&'*+-.^_`|~");
}

std::string checked_token(const rule_field& at, std::string_view name) {
  if (!is_token(name))
    at.reject("invalid name " + filter::quote(name.substr(0, token_size_max)));
  return std::string(name);
}

std::string checked_header_name(const rule_field& at, std::string_view name) {
  checked_token(at, name.substr(name.starts_with(':') ? 1 : 0));
  return ascii::lower(name);
}

std::string checked_subset_name(const rule_field& at, std::string_view name) {
  if (name.empty() || name.size() > 63 || !ascii::is_made_of(name, "-._"))
    at.reject("a subset name has 1 to 63 letters, digits, '-', '.' or '_'");
  return std::string(name);
}

text_match read_match(text_match::kind how, const rule_field& value) {
  if (how != text_match::kind::exact)
    value.required();
  text_match out{how, value.text()};
  if (how == text_match::kind::regex)
    check_regex(value, out.value);
  return out;
}

std::optional<text_match> read_one_match(
    const rule_field& in,
    std::initializer_list<std::pair<std::string_view, text_match::kind>>
        names) {
  std::optional<text_match> out;
  for (const auto& [name, how] : names)
    if (const auto value = in[name]) {
      if (out)
        value.reject("only one kind of match is allowed");
      out = read_match(how, value);
    }
  return out;
}

header_edits read_header_edits(const rule_field& set, const rule_field& add,
                               const rule_field& remove,
                               std::vector<std::string>& warnings) {
  const auto read = [&warnings](const rule_field& in, label_map& to) {
    for (const auto& [name, value] : in.members()) {
      const auto& text = to[editable_header(value, name)] = value.text();
      if (const auto unknown = unsupported_variable(text); !unknown.empty())
        warnings.push_back(value.path() + ": the variable "
                           + filter::quote(unknown)
                           + " is not supported, and is sent as text");
    }
  };
  header_edits out;
  read(set, out.set);
  read(add, out.add);
  for (const auto& name : remove.items())
    out.remove.push_back(editable_header(name, name.text()));
  return out;
}

void add_retry_condition(const rule_field& at, std::string_view condition,
                         retry_policy& to) {
  if (const auto code = parse_number<std::uint32_t>(condition);
      code && *code >= 100 && *code < 600) {
    to.status_codes.push_back(*code);
    if (to.status_codes.size() > 1)
      return;
    condition = "retriable-status-codes";
  }
  if (std::ranges::find(retry_conditions, condition)
      == std::end(retry_conditions))
    at.reject("unknown retry condition " + filter::quote(condition));
  to.conditions.append(to.conditions.empty() ? "" : ",").append(condition);
}

void normalize_shares(const rule_field& at, std::vector<target>& targets) {
  std::erase_if(targets, [](const target& one) { return one.share <= 0; });
  if (targets.empty())
    at.reject("at least one weight must be greater than 0");
  double sum = 0;
  for (const auto& one : targets)
    sum += one.share;
  for (auto& one : targets)
    one.share /= sum;
}

} // namespace muster::xds
