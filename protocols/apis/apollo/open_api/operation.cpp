#include "protocols/apis/apollo/open_api/operation.hpp"

#include <algorithm>
#include <functional>
#include <limits>

#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/permissions/apollo.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/fields/field_reader.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/frontend/pipeline/request_access.hpp"
#include "protocols/frontend/pipeline/unchecked.hpp"

namespace muster::apollo {

namespace {

using frontend::field_reader;

std::optional<bool> parse_flag(std::string_view text) {
  if (common::same_letters(text, "true") || text == "1")
    return true;
  if (common::same_letters(text, "false") || text == "0")
    return false;
  return std::nullopt;
}

constexpr frontend::field_dialect body_dialect{
    .to_flag = [](const json_value& from) { return parse_flag(from.text()); },
    .to_whole =
        [](const json_value& from) {
          return parse_number<std::int64_t>(from.text());
        },
    .converts_from_text = true};

awaitable<step> run_read(call& in, std::uint32_t domain, std::string what,
                         continuation then) {
  const auto client = store_of(in.node, in.request.meta);
  const auto bytes =
      co_await client.read_bytes(domain, std::move(what), consistency::local);
  co_return then(in, bytes);
}

awaitable<step> run_write(call& in, std::uint32_t domain, std::string what,
                          continuation then) {
  const auto client = store_of(in.node, in.request.meta);
  auto done = co_await client.write_bytes(domain, std::move(what));
  co_return then(in, data_of(std::move(done)));
}

step trip(decltype(&run_read) there, std::uint32_t domain, std::string what,
          continuation then) {
  return step::later([there, domain, bytes = std::move(what),
                      go_on = std::move(then)](call& in) mutable {
    return there(in, domain, std::move(bytes), std::move(go_on));
  });
}

} // namespace

call::call(common::context& from, api_caller by)
    : node(from.node), shared(api_context_of(from)), request(from.request),
      who(std::move(by)),
      place(model::apollo::place_of({}, path("appId"), path("clusterName"),
                                    path("namespaceName"))),
      is_checked_(from.admission->is_checked) {
  if (auto taken = query_.parse(request.query); !taken)
    refuse(std::move(taken.error()));
  if (const auto written = path("env"); !written.empty())
    place.set_env(env(written));
}

void call::read_body() {
  if (common::blank(request.body))
    return;
  if (!is_utf8(request.body))
    return require(false, "the body is not UTF-8");
  auto document = common::parse_json(request.body);
  if (document)
    body_ = std::move(*document);
  else
    require(false, "cannot parse the body: " + document.error().message);
}

std::string call::path(std::string_view name) const {
  return to_utf8(request.path_value(name));
}

std::string call::query(std::string_view name) const {
  return std::string(query_.get(name));
}

std::string call::required(std::string_view name) {
  auto value = query(name);
  require(!common::blank(value), std::string(name) + " is required");
  return value;
}

template <class Value>
Value call::converted(std::string_view name, std::optional<Value> value,
                      const char* kind) {
  require(value.has_value(), std::string(name) + " must be " + kind);
  return value.value_or(Value{});
}

bool call::flag(std::string_view name, bool otherwise) {
  const auto written = common::trim(query_.get(name));
  return written.empty()
             ? otherwise
             : converted(name, parse_flag(written), "true or false");
}

std::int64_t call::number(std::string_view name, std::int64_t otherwise) {
  const auto written = common::trim(query_.get(name));
  return written.empty() ? otherwise
                         : converted(name, parse_number<std::int64_t>(written),
                                     "a whole number");
}

call::window call::paging(std::uint32_t default_page_size) {
  constexpr std::int64_t most = std::numeric_limits<std::int32_t>::max();
  const auto page = number("page", 0);
  const auto size = number("size", default_page_size);
  require(page >= 0 && page <= most, "page should be positive or 0");
  require(size > 0 && size <= most, "size should be positive number");
  return {static_cast<std::uint32_t>(page), static_cast<std::uint32_t>(size)};
}

std::string call::text(const json_value& of, std::string_view name) {
  return std::string(field_reader(of, body_dialect, &fault_).text_or(name));
}

bool call::flag(const json_value& of, std::string_view name, bool otherwise) {
  return field_reader(of, body_dialect, &fault_).flag(name, otherwise);
}

std::int64_t call::number(const json_value& of, std::string_view name) {
  return field_reader(of, body_dialect, &fault_).number(name, 0);
}

std::vector<std::string> call::texts(const json_value& of,
                                     std::string_view name) {
  std::vector<std::string> out;
  const auto& member = of[name];
  if (member.is(common::json_kind::null))
    return out;
  require(
      member.is(common::json_kind::array)
          && std::ranges::none_of(member.items(), &json_value::is_structure),
      std::string(name) + " must be a list of strings");
  for (const auto& item : member.items())
    out.emplace_back(item.text());
  return out;
}

std::uint64_t call::id(std::string_view name) {
  return converted(name, parse_number<std::uint64_t>(path(name)),
                   "a whole number");
}

std::string call::env(std::string_view written) {
  auto name = model::apollo::env_named(written);
  require(std::ranges::find(shared.envs, name) != shared.envs.end(),
          "invalid env format:" + std::string(written));
  return name;
}

void call::need(right wants, const ap::Place& where) {
  is_checked_ = true;
  if (place.app().empty() && !where.app().empty())
    who.more->subject = "appId=" + where.app();
  if (!who.may(wants, where))
    refuse({errc::permission_denied, "Access is denied"});
}

void call::require(bool holds, std::string_view message) {
  if (!holds)
    refuse({errc::invalid_argument, std::string(message)});
}

void call::refuse(error why) {
  if (!fault_)
    fault_ = std::move(why);
}

std::string call::trimmed(const json_value& of, std::string_view name) {
  return std::string(common::trim(text(of, name)));
}

bool call::can_name_author(std::string_view named) const {
  return !is_by_consumer() || !common::blank(named)
         || !common::blank(query("operator"));
}

ap::Author call::author(std::string_view named) {
  author_ = who.name;
  if (is_by_consumer()) {
    const auto asked = common::trim(query_.get("operator"));
    author_ = asked.empty() ? common::trim(named) : asked;
    require(!author_.empty(), "operator should not be null or empty");
    require(is_user(node, author_), "user not exists for userName:" + author_);
  }
  return author_named(author_);
}

step read_step(std::uint32_t domain, std::string subject, continuation then) {
  auto out = trip(&run_read, domain, std::move(subject), std::move(then));
  out.is_read = true;
  return out;
}

step change_step(std::uint32_t domain, std::string subject, continuation then) {
  return trip(&run_write, domain, std::move(subject), std::move(then));
}

awaitable<http::response> run(caller_check* check, operation& op,
                              common::context& request, body_is body) {
  const auto* who =
      static_cast<const api_caller*>(request.admission->principal());
  if (who == nullptr)
    co_return respond({errc::internal, "the request was not authenticated"});
  call in(request, *who);
  if (body == body_is::json) {
    std::function<void()> parse = [&in] { in.read_body(); };
    const auto ran = co_await common::offload_if_large(
        request.request.body.size(), std::move(parse));
    if (!ran)
      co_return respond(ran.error());
  }
  if (check != nullptr)
    check(in);
  auto now = op(in);
  while (!in.fault() && std::holds_alternative<step::later>(now.next)) {
    if (check == nullptr && !now.is_read && !request.admission->is_checked) {
      in.refuse(pipeline::report_unchecked(request.row->pattern));
      break;
    }
    const auto then = std::get<step::later>(std::move(now.next));
    now = co_await then(in);
  }
  const auto& fault = in.fault();
  auto answer =
      fault ? respond(*fault) : std::get<http::response>(std::move(now.next));
  // A new item, cluster or namespace is named by the body.
  if (const auto& asked = request.request;
      asked.verb == http::method::post && !asked.path_values.empty())
    for (const auto* member : {"key", "name"})
      if (const auto& name = in.body()[member];
          name.is(common::json_kind::text))
        request.request.change_details.add(member, name.text());
  if (!in.only_reads)
    record_in_audit_log(request, in.who, in.last_author(), answer.status);
  co_return answer;
}

} // namespace muster::apollo
