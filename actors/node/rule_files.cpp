#include "actors/node/rule_files.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>

#include "actors/core/base/text.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::rule_files {

namespace {

using common::json_kind;
using common::json_value;

constexpr common::json_limits rule_json{.text_bytes_max = 1U << 20U,
                                        .depth_max = 16,
                                        .memory_bytes_max = 4U << 20U};

std::unexpected<error> invalid_rule(std::string_view member,
                                    std::string_view is) {
  return fail(errc::invalid_argument,
              std::string(member) + " is " + std::string(is));
}

/// Reads an integer. Returns -1 if the member is absent.
result<std::int64_t> number(const json_value& in, std::string_view name) {
  const auto& value = in[name];
  if (value.is(json_kind::null))
    return -1;
  const auto read = parse_number<std::int64_t>(value.text());
  if (!read)
    return invalid_rule(name, "not a whole number");
  return *read;
}

result<milliseconds> period(const json_value& in) {
  using std::chrono::hours, std::chrono::minutes, std::chrono::seconds;
  const auto& value = in["period"];
  const auto text = value.is(json_kind::null) ? "SECONDS" : value.text();
  if (text == "SECONDS")
    return seconds{1};
  if (text == "MINUTES")
    return minutes{1};
  if (text == "HOURS")
    return hours{1};
  return invalid_rule("period", "not SECONDS, MINUTES or HOURS");
}

/// Whether the rule only monitors and rejects nothing.
result<bool> monitors(const json_value& in) {
  const auto& value = in["monitorType"];
  const auto text = value.text();
  if (text == "intercept")
    return false;
  if (text == "monitor" || (text.empty() && !value.is_structure()))
    return true;
  return invalid_rule("monitorType", "neither monitor nor intercept");
}

result<common::json_document> parse(std::string_view text) {
  auto read = common::parse_json(text, rule_json);
  if (read && !(*read)->is(json_kind::object))
    return invalid_rule("the file", "not a JSON object");
  return read;
}

} // namespace

result<std::optional<common::point_rule>>
read_point_rule(std::string_view text) {
  if (common::blank(text))
    return std::nullopt;
  const auto file = parse(text);
  MUSTER_TRY(file);
  const auto& rule = (**file)["pointRule"];
  if (rule.is(json_kind::null))
    return std::nullopt;
  if (!rule.is(json_kind::object))
    return invalid_rule("pointRule", "not a JSON object");
  const auto count = number(rule, "maxCount");
  MUSTER_TRY(count);
  const auto per = period(rule);
  MUSTER_TRY(per);
  const auto only_counts = monitors(rule);
  MUSTER_TRY(only_counts);
  if (*count < 0)
    return std::nullopt;
  constexpr std::int64_t most = std::numeric_limits<std::uint32_t>::max();
  return common::point_rule{
      {static_cast<std::uint32_t>(std::min(*count, most)), *per}, *only_counts};
}

result<connection_rule> read_connection_rule(std::string_view text) {
  connection_rule out;
  if (common::blank(text))
    return out;
  const auto file = parse(text);
  MUSTER_TRY(file);
  const auto count = number(**file, "countLimit");
  MUSTER_TRY(count);
  if (*count >= 0)
    out.clients_max = static_cast<std::size_t>(*count);
  const auto& watched = (**file)["monitorIpList"];
  if (watched.is(json_kind::null))
    return out;
  if (!watched.is(json_kind::array))
    return invalid_rule("monitorIpList", "not a list");
  for (const auto& one : watched.items()) {
    if (!one.is(json_kind::text))
      return invalid_rule("monitorIpList", "not a list of strings");
    out.watched.emplace(common::trim(one.text()));
  }
  return out;
}

} // namespace muster::rule_files
