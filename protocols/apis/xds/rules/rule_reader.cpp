#include "protocols/apis/xds/rules/rule_reader.hpp"

#include <algorithm>

#include <re2/re2.h>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/apis/xds/rules/header_values.hpp"
#include "protocols/base/filter/literals.hpp"

namespace muster::xds {

namespace {

constexpr std::size_t token_size_max = 256;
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

void check_regex(const strict_field& at, const std::string& pattern) {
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

std::string editable_header(const strict_field& at, std::string_view name) {
  auto out = checked_header_name(at, name);
  if (out.starts_with(':') || out == "host")
    at.reject("the header " + filter::quote(out) + " cannot be changed");
  return out;
}

} // namespace

bool is_token(std::string_view name) noexcept {
  return !name.empty() && name.size() <= token_size_max
         && ascii::is_made_of(name, "!#$%&'*+-.^_`|~");
}

std::string checked_token(const strict_field& at, std::string_view name) {
  if (!is_token(name))
    at.reject("invalid name " + filter::quote(name.substr(0, token_size_max)));
  return std::string(name);
}

std::string checked_header_name(const strict_field& at, std::string_view name) {
  checked_token(at, name.substr(name.starts_with(':') ? 1 : 0));
  return ascii::lower(name);
}

std::string checked_subset_name(const strict_field& at, std::string_view name) {
  if (name.empty() || name.size() > 63 || !ascii::is_made_of(name, "-._"))
    at.reject("a subset name has 1 to 63 letters, digits, '-', '.' or '_'");
  return std::string(name);
}

text_match read_match(text_match::kind how, const strict_field& value) {
  if (how != text_match::kind::exact)
    value.required();
  text_match out{how, value.text()};
  if (how == text_match::kind::regex)
    check_regex(value, out.value);
  return out;
}

std::optional<text_match> read_one_match(
    const strict_field& in,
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

header_edits read_header_edits(const strict_field& set, const strict_field& add,
                               const strict_field& remove,
                               std::vector<std::string>& warnings) {
  const auto read = [&warnings](const strict_field& in, label_map& to) {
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

void add_retry_condition(const strict_field& at, std::string_view condition,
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

void normalize_shares(const strict_field& at, std::vector<target>& targets) {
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
