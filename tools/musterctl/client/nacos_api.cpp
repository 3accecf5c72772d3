#include "tools/musterctl/client/nacos_api.hpp"

#include <array>
#include <charconv>
#include <cstddef>
#include <utility>

#include <boost/json.hpp>

#include "protocols/base/fields/lenient_fields.hpp"

namespace muster::ctl {

namespace {

namespace json = boost::json;

/// With the longest names, a page is a few hundred KiB.
constexpr const char* rows_a_page = "200";

/// Boost would write a weight of 2.5 as 2.5E0.
std::string json_text_of(const json::value& value) {
  if (!value.is_double())
    return json::serialize(value);
  std::array<char, 32> digits{};
  const auto end =
      std::to_chars(digits.begin(), digits.end(), value.get_double());
  return {digits.data(), end.ptr};
}

} // namespace

result<json::object> object_in(const std::string& body) {
  auto parsed = parse_or_null(body);
  if (!parsed.is_object())
    return fail(errc::data_loss,
                "unexpected response; is this the main port of a Muster node?");
  return std::move(parsed.get_object());
}

result<json::object> ask_json(const node_client& at, const char* path) {
  const auto body = at.ask({.path = path});
  MUSTER_TRY(body);
  return object_in(*body);
}

result<json::value> data_in(const std::string& body) {
  auto envelope = object_in(body);
  MUSTER_TRY(envelope);
  if (number_at(*envelope, "code", -1) != 0)
    return std::unexpected(refusal_in(200, body));
  return value_at(*envelope, "data");
}

result<json::value> ask_data(const node_client& at,
                             const node_request& request) {
  const auto body = at.ask(request);
  MUSTER_TRY(body);
  return data_in(*body);
}

result<text_table> rows_in(const json::value& items, const list_kind& of) {
  if (!items.is_array())
    return fail(errc::data_loss, "unexpected response: not a list");
  text_table out{of.names, {}, of.json_names};
  for (const auto& each : items.get_array()) {
    const auto* fields = each.if_object();
    if (fields == nullptr)
      return fail(errc::data_loss, "unexpected response: not a list");
    auto& row = out.rows.emplace_back();
    for (const auto& name : of.names)
      row.push_back(of.json_names.contains(name)
                        ? json_text_of(value_at(*fields, name))
                        : string_at(*fields, name));
  }
  return out;
}

result<list_page> parse_page(const std::string& body, const list_kind& of) {
  const auto data = data_in(body);
  MUSTER_TRY(data);
  const auto& items = value_at(*data, "pageItems");
  if (!items.is_array())
    return fail(errc::data_loss, "unexpected response: not a list");
  list_page out;
  out.is_last = items.get_array().empty()
                || number_at(*data, "pageNumber", -1)
                       >= number_at(*data, "pagesAvailable", -1);
  auto rows = rows_in(items, of);
  MUSTER_TRY(rows);
  out.rows = std::move(rows->rows);
  return out;
}

result<text_table> list(const node_client& at, const list_kind& of,
                        const parameters& filter) {
  text_table all{of.names, {}, of.json_names};
  for (std::size_t number = 1;; ++number) {
    auto query = filter;
    query.emplace_back("pageNo", std::to_string(number));
    query.emplace_back("pageSize", rows_a_page);
    const auto body =
        at.ask({.path = std::string(of.path) + "/list", .query = query});
    MUSTER_TRY(body);
    auto page = parse_page(*body, of);
    if (!page)
      return fail(page.error().code, at.name() + ": " + page.error().message);
    for (auto& row : page->rows)
      all.rows.push_back(std::move(row));
    if (page->is_last)
      return all;
  }
}

result<void> change(const node_client& at, const std::string& method,
                    const std::string& path, const parameters& what) {
  // Proxies may drop the body of a DELETE request.
  const bool in_query = method == "DELETE";
  const auto body = at.ask({.method = method,
                            .path = path,
                            .query = in_query ? what : parameters{},
                            .form = in_query ? parameters{} : what});
  MUSTER_TRY(body);
  if (const auto done = data_in(*body); !done)
    return fail(done.error().code, at.name() + ": " + done.error().message);
  return {};
}

} // namespace muster::ctl
