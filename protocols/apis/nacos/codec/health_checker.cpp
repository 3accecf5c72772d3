#include "protocols/apis/nacos/codec/health_checker.hpp"

#include <algorithm>

#include "actors/core/base/split.hpp"
#include "protocols/apis/nacos/codec/json_fields.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::nacos {

namespace {

using naming::check_kind;

/// Indexed by `check_kind`.
constexpr std::array<std::string_view, 4> type_names{"TCP", "HTTP", "MYSQL",
                                                     "NONE"};

std::unexpected<error> invalid_checker(const std::string& why) {
  return fail(errc::invalid_argument, "healthChecker: " + why);
}

bool is_visible(char c) {
  return c > ' ' && c < 0x7F;
}

/// The path and the headers must not inject line breaks into the request.
result<void> read_http(json_fields& in, naming::health_checker& out) {
  out.path = common::trim(in.text_or("path"));
  if (!std::ranges::all_of(out.path, is_visible))
    return invalid_checker("path has a character that must be percent-encoded");
  const auto status = in.number("expectedResponseCode", 200);
  if (status < 200 || status > 599)
    return invalid_checker("expectedResponseCode must be between 200 and 599");
  out.expected_status = static_cast<unsigned>(status);
  for (auto rest = in.text_or("headers"); !common::blank(rest);) {
    const auto one = take_until(rest, '|');
    const auto colon = one.find(':');
    const auto name = common::trim(one.substr(0, colon));
    if (colon == std::string_view::npos || name.empty()
        || !std::ranges::all_of(name, is_visible)
        || std::ranges::any_of(one, [](unsigned char c) { return c < ' '; }))
      return invalid_checker(
          "headers must have the form name:value|name:value");
    out.headers.emplace_back(name, common::trim(one.substr(colon + 1)));
  }
  return {};
}

} // namespace

result<naming::health_checker> parse_checker(std::string_view text) {
  naming::health_checker out;
  if (text.empty())
    return out;
  const auto value = common::parse_json(text, client_json);
  if (!value || !(*value)->is(common::json_kind::object))
    return invalid_checker("not a JSON object");
  json_fields in(**value);
  const auto type = in.text_or("type");
  const auto named = std::ranges::find_if(type_names, [type](auto name) {
    return common::same_letters(name, type);
  });
  if (named == type_names.end())
    return invalid_checker("type must be TCP, HTTP, MYSQL or NONE");
  out.kind = static_cast<check_kind>(named - type_names.begin());
  if (out.kind == check_kind::http) {
    MUSTER_TRY(read_http(in, out));
  } else if (out.kind == check_kind::mysql) {
    out.user = in.text_or("user");
    out.password = in.text_or("pwd");
    out.statement = in.text_or("cmd");
    if (out.user.empty())
      return invalid_checker("MYSQL needs a user");
  }
  if (!in.good())
    return invalid_checker("a field has the wrong JSON type");
  return out;
}

std::string checker_json(const naming::health_checker& checker) {
  std::string text;
  common::json_out out(text);
  out.object().member("type",
                      type_names.at(static_cast<std::size_t>(checker.kind)));
  if (checker.kind == check_kind::http) {
    std::string headers;
    for (const auto& [name, value] : checker.headers)
      headers.append(headers.empty() ? "" : "|").append(name + ':' + value);
    out.member("path", checker.path)
        .member("headers", headers)
        .member("expectedResponseCode", checker.expected_status);
  } else if (checker.kind == check_kind::mysql) {
    out.member("user", checker.user)
        .member("pwd", checker.password)
        .member("cmd", checker.statement);
  }
  out.end();
  return text;
}

} // namespace muster::nacos
