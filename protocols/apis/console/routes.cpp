#include "protocols/apis/console/routes.hpp"

#include <functional>
#include <limits>
#include <utility>

#include "protocols/apis/console/dependencies.hpp"
#include "protocols/apis/console/events.hpp"
#include "protocols/apis/console/files.hpp"
#include "protocols/apis/console/session.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/http/request_audit.hpp"
#include "protocols/frontend/routing/json_handler.hpp"

namespace muster::console {

namespace {

using boost::asio::awaitable;
using common::always_public;
using common::context;
using common::json_value;
using http::method;
using http::response;

constexpr std::size_t questions_max = 256;
/// Selects the listener's maximum body size.
constexpr auto any_size = std::numeric_limits<std::size_t>::max();
constexpr common::json_limits page_json{.text_bytes_max = any_size,
                                        .depth_max = 8,
                                        .memory_bytes_max = 128U << 20U};

response unkept(response answer) {
  answer.headers.emplace_back("Cache-Control", "no-store");
  return with_security_headers(std::move(answer));
}

/// Another site can send a form, but JSON needs a preflight, which this server
/// never approves. Other ports of this host still receive the cookies.
std::optional<response> refuse_stranger(const http::request& asked) {
  const auto from = asked.header("Sec-Fetch-Site");
  if (!from.empty() && from != "same-origin")
    return refuse(403, "cross-origin requests to the console are not allowed");
  const auto type = asked.header("Content-Type");
  if (!http::equal_ignoring_case(type.substr(0, type.find(';')),
                                 "application/json"))
    return refuse(415, "Content-Type must be application/json");
  return std::nullopt;
}

template <awaitable<response> (*Handler)(context&, const json_value&)>
awaitable<response> with_json(context& c) {
  if (auto refused = refuse_stranger(c.request))
    co_return unkept(std::move(*refused));
  result<common::json_document> body;
  std::function<void()> parse = [&] {
    body = common::parse_json(c.request.body, page_json);
  };
  const auto ran = co_await common::offload_if_large(c.request.body.size(),
                                                     std::move(parse));
  if (!ran)
    co_return unkept(refuse(503, ran.error().message));
  if (!body)
    co_return unkept(refuse(400, body.error().message));
  auto answer = co_await Handler(c, **body);
  // Handlers deny nothing themselves, and the relay records its denials.
  if (answer.status == 401 || answer.status == 403)
    answer.headers.emplace_back(http::audited_header, "true");
  co_return unkept(std::move(answer));
}

awaitable<response> make_call(context& c, const json_value& body) {
  result<call> wanted;
  std::function<void()> convert = [&] { wanted = read_call(body); };
  const auto ran = co_await common::offload_if_large(c.request.body.size(),
                                                     std::move(convert));
  if (!ran)
    co_return refuse(503, ran.error().message);
  if (!wanted)
    co_return refuse(400, wanted.error().message);
  auto said = co_await dependencies_of(c).to_apis->make(c, *wanted);
  // A browser must never render stored content as a page.
  co_return http::reply(said.status, "application/octet-stream",
                        std::move(said.body));
}

awaitable<response> may(context& c, const json_value& body) {
  const auto calls = read_calls(body, questions_max);
  if (!calls)
    co_return refuse(400, calls.error().message);
  std::string json;
  common::json_out out(json);
  out.array();
  for (const auto& one : *calls)
    out.value(dependencies_of(c).to_apis->would_admit(c.request, one));
  out.end();
  co_return json_reply(std::move(json));
}

awaitable<response> show_session(context& c) {
  co_return unkept(json_reply(session_json(c)));
}

awaitable<response> show_page(context& c) {
  co_return serve_file("index.html", c.request);
}

awaitable<response> show_file(context& c) {
  co_return serve_file(c.request.path_value("file"), c.request);
}

/// These routes need no permission, because the relay authorizes each call.
constexpr common::route page_rows[] = {
    common::route{method::get, "/", always_public, {}, &show_page}.with(
        common::route_trait::check_target),
    {method::get, "/ui/{file...}", always_public, {}, &show_file},
    {method::get, "/ui/api/session", always_public, {}, &show_session},
    {method::post, "/ui/api/session", always_public, {}, &with_json<log_in>},
    {method::del, "/ui/api/session", always_public, {}, &with_json<log_out>},
    {method::post,
     "/ui/api/consul-token",
     always_public,
     {},
     &with_json<keep_consul_token>},
    {method::del,
     "/ui/api/consul-token",
     always_public,
     {},
     &with_json<forget_consul_token>},
    {method::post,
     "/ui/api/call",
     always_public,
     {},
     &with_json<make_call>,
     any_size},
    {method::post, "/ui/api/may", always_public, {}, &with_json<may>},
    {method::post,
     "/ui/api/watch",
     always_public,
     {},
     &with_json<watch>,
     0,
     true},
};

} // namespace

response json_reply(std::string json) {
  return http::reply(200, "application/json", std::move(json));
}

response refuse(unsigned status, std::string_view why) {
  return http::reply(status, "application/json", frontend::message_json(why));
}

common::product page_product(std::shared_ptr<const page_dependencies> with) {
  return {.name = "console",
          .context_path = {},
          .routes = page_rows,
          .parts = std::move(with)};
}

} // namespace muster::console
