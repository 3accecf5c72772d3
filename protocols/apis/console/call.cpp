#include "protocols/apis/console/call.hpp"

#include <algorithm>

#include "actors/core/base/base64.hpp"
#include "protocols/base/http/request_id.hpp"

namespace muster::console {

namespace {

using common::json_kind;
using common::json_value;
using fields = std::vector<http::request::field>;

/// This equals a listener's limit for a whole request head.
constexpr std::size_t target_bytes_max = 64U << 10U;
/// The page must not set headers that claim an identity or an address.
constexpr std::string_view headers_taken[] = {"casMd5", "betaIps"};

auto wrong(std::string why) {
  return fail(errc::invalid_argument, std::move(why));
}

result<std::string_view> string_member(const json_value& from,
                                       std::string_view name) {
  const auto* value = from.find(name);
  if (value != nullptr && !value->is(json_kind::text))
    return wrong(std::string(name) + " must be a string");
  return value != nullptr ? value->text() : std::string_view{};
}

result<fields> fields_in(const json_value& from, std::string_view name) {
  fields out;
  const auto* value = from.find(name);
  if (value == nullptr)
    return out;
  for (const auto& member : value->members())
    if (member.value.is(json_kind::text))
      out.emplace_back(member.name, member.value.text());
  if (!value->is(json_kind::object) || out.size() != value->members().size())
    return wrong(std::string(name) + " must be an object with string values");
  return out;
}

result<void> set_upload(call& to, std::string_view text) {
  const auto bytes =
      decode(base64::plain, text.substr(0, text.find_last_not_of('=') + 1));
  if (!bytes)
    return wrong("upload is not valid base64");
  const auto boundary = common::generate_request_id();
  to.headers.emplace_back("Content-Type",
                          "multipart/form-data; boundary=" + boundary);
  to.body = "--" + boundary
            + "\r\nContent-Disposition: form-data; name=\"file\"; "
              "filename=\"upload\"\r\n\r\n";
  to.body.append(*bytes).append("\r\n--" + boundary + "--\r\n");
  return {};
}

result<void> read_body(const json_value& from, call& into) {
  const auto has = [&from](std::string_view name) {
    return from.find(name) != nullptr ? 1 : 0;
  };
  if (has("form") + has("body") + has("upload") > 1)
    return wrong("a call can have only one of form, body and upload");
  if (has("form") != 0) {
    const auto form = fields_in(from, "form");
    MUSTER_TRY(form);
    into.set_form(*form);
    return {};
  }
  const auto text = string_member(from, has("upload") != 0 ? "upload" : "body");
  MUSTER_TRY(text);
  if (has("upload") != 0)
    return set_upload(into, *text);
  into.body = *text;
  return {};
}

} // namespace

void call::set_form(const std::vector<http::request::field>& form) {
  headers.emplace_back("Content-Type", "application/x-www-form-urlencoded");
  for (const auto& [name, value] : form)
    body.append(body.empty() ? "" : "&")
        .append(common::url_encode(name))
        .append("=")
        .append(common::url_encode(value));
}

result<call> read_call(const json_value& from) {
  using enum http::method;
  constexpr http::method verbs[] = {get, post, put, del};
  const auto* verb = std::ranges::find(
      verbs, string_member(from, "method").value_or(""), &http::to_string);
  if (verb == std::end(verbs))
    return wrong("method must be GET, POST, PUT or DELETE");
  call out{*verb, std::string(string_member(from, "target").value_or(""))};
  if (!out.target.starts_with('/') || out.target.size() > target_bytes_max)
    return wrong("target must be a path of at most 64 KiB");
  const auto headers = fields_in(from, "headers");
  MUSTER_TRY(headers);
  for (const auto& [name, value] : *headers) {
    if (std::ranges::find(headers_taken, name) == std::end(headers_taken))
      return wrong("only the headers casMd5 and betaIps are allowed");
    out.headers.emplace_back(name, value);
  }
  MUSTER_TRY(read_body(from, out));
  return out;
}

result<std::vector<call>> read_calls(const json_value& from,
                                     std::size_t count_max) {
  const auto* list = from.find("calls");
  if (list == nullptr || !list->is(json_kind::array)
      || list->items().size() > count_max)
    return wrong("calls must be a list with a length of at most "
                 + std::to_string(count_max));
  std::vector<call> out;
  for (const auto& item : list->items()) {
    auto one = read_call(item);
    MUSTER_TRY(one);
    out.push_back(std::move(*one));
  }
  return out;
}

} // namespace muster::console
