#include "protocols/apis/nacos/http/configs/forms.hpp"

#include "actors/core/config/lists.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/configs/capacity.hpp"

namespace muster::nacos::configs {

namespace {

constexpr std::int32_t default_page_rows = 100;

api_error bad_number(const context& c, std::string_view name,
                     std::string_view type, std::string_view text) {
  const auto cause = not_a_number(text).text;
  return invalid("Method parameter '" + std::string(name)
                 + "': Failed to convert value of type 'java.lang.String' to "
                   "required type '"
                 + std::string(type) + "'; " + cause
                 + (is_in(c, dialect::v1) ? ";caused: " + cause : ""));
}

or_error<std::size_t> read_positive(const context& c, std::string_view name,
                                    std::int32_t if_blank) {
  const auto number = read_int(c, name, if_blank);
  MUSTER_TRY(number);
  if (*number > 0)
    return static_cast<std::size_t>(*number);
  if (!is_in(c, dialect::v1))
    return refuse(invalid("Required parameter '" + std::string(name)
                          + "' should be positive integer, current is "
                          + std::to_string(*number)));
  const auto& params = c.request.params();
  return refuse(invalid(
      "serialize page error, dataId=" + std::string(params.get("dataId"))
      + ", group=" + std::string(params.get("group"))
      + ";caused: pageNo and pageSize must be greater than zero"));
}

} // namespace

dialect dialect_of(const http::request& request) noexcept {
  const auto path = request.path_below_context();
  if (path.starts_with("/v3/"))
    return path.starts_with("/v3/console/") ? dialect::console : dialect::admin;
  return path.starts_with("/v2/") ? dialect::v2 : dialect::v1;
}

config_names names_of(const http::request& request) noexcept {
  const auto which = dialect_of(request);
  if (which != dialect::v2)
    return which == dialect::v1 ? config_names_v1 : config_names_v3_client;
  auto names = config_names_v2;
  if (request.path.ends_with("/searchDetail"))
    names.space = config_names_v1.space;
  return names;
}

or_error<void> check_key(const context& c, const key_view& key) {
  checked_names checked;
  checked.space = key.space;
  checked.group = key.group;
  checked.data_id = key.name;
  if (auto fault = check_names(checked, parts_of(c).rules))
    return refuse(illegal_name(std::move(*fault)));
  return {};
}

api_error missing_typed(const context& c, std::string_view name,
                        std::string_view type) {
  return is_in(c, dialect::v1) ? missing_servlet(name)
                               : missing_argument(name, type);
}

or_error<std::uint64_t> read_id(const context& c, std::string_view name) {
  const auto text = trim(c.request.params().get(name));
  if (text.empty())
    return refuse(missing_typed(c, name, "Long"));
  if (const auto id = parse_number<std::uint64_t>(text))
    return *id;
  return refuse(bad_number(c, name, "java.lang.Long", text));
}

or_error<std::int32_t> read_int(const context& c, std::string_view name,
                                std::int32_t if_blank) {
  const auto text = trim(c.request.params().get(name));
  if (text.empty())
    return if_blank;
  if (const auto number = parse_number<std::int32_t>(text))
    return *number;
  return refuse(bad_number(c, name, "int", text));
}

or_error<page> read_page(const context& c) {
  const auto number = read_positive(c, "pageNo", 1);
  const auto size = read_positive(c, "pageSize", default_page_rows);
  MUSTER_TRY(number);
  MUSTER_TRY(size);
  return page{*number, *size};
}

std::vector<std::string> read_list(const context& c, std::string_view name) {
  std::vector<std::string> out;
  for (const auto& [given, list] : c.request.params().all())
    if (given == name)
      config::all_elements(list, ",", [&out](std::string_view one) {
        if (!blank(one))
          out.emplace_back(trim(one));
        // One element over the limit is enough for the caller to reject it.
        return out.size() <= rows_max;
      });
  return out;
}

std::string_view author_of(const context& c) {
  const auto& params = c.request.params();
  const auto said = params.get(is_in(c, dialect::v1) ? "src_user" : "srcUser");
  if (!blank(said))
    return said;
  if (const auto& who = c.request.caller.who; who && !who->name.empty())
    return who->name;
  return params.get("username");
}

api_error coded_error(unsigned status, int code, std::string_view message,
                      std::string_view data) {
  return {status, static_cast<wire_code>(code),
          envelope_body(static_cast<wire_code>(code), message, data),
          api_error::form::fixed};
}

api_error write_error(const error& why) {
  for (const auto& fault : capacity_faults)
    if (why.reason == fault.reason)
      return coded_error(500, fault.code, fault.text, json_text(why.message));
  auto out = to_api_error(why);
  if (why.code == errc::aborted)
    out.text = "Cas publish fail, server md5 may have changed.";
  if (why.code == errc::out_of_range)
    out.code = wire_code::config_gray_over_max_version_count;
  return out;
}

std::string json_text(std::string_view text) {
  std::string out;
  common::append_json_string(out, text);
  return out;
}

response data_response(const context& c, std::string data) {
  if (!is_in(c, dialect::v1))
    return envelope(data);
  return data == "null" ? text_reply(200, {})
                        : http::reply(200, json_utf8_type, std::move(data));
}

response wrapped_response(const context& c, std::string_view data,
                          std::string_view message, int code) {
  if (!is_in(c, dialect::v1))
    return envelope(data);
  auto answer = rest_result(code, message, data);
  answer.content_type = json_utf8_type;
  return answer;
}

void begin_page(common::json_out& json, const page& which,
                std::uint64_t total) {
  json.object()
      .member("totalCount", total)
      .member("pageNumber", which.number)
      .member("pagesAvailable", (total + which.size - 1) / which.size)
      .key("pageItems")
      .array();
}

void text_or_null(common::json_out& json, std::string_view name,
                  std::string_view text) {
  if (text.empty())
    json.member(name, nullptr);
  else
    json.member(name, text);
}

void write_names(common::json_out& json, const context& c, std::uint64_t id,
                 const key_view& key) {
  const auto& names = is_v3(c) ? config_names_v3_client : config_names_v1;
  json.member("id", std::to_string(id))
      .member("dataId", key.name)
      .member(names.group, key.group)
      .member(names.space, key.space);
}

} // namespace muster::nacos::configs
