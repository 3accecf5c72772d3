#include "tests/unit/protocols/frontend/http/fixture.hpp"

#include <deque>
#include <stdexcept>

#include "protocols/base/async/actor_bridge.hpp"
#include "tests/harness/support/account_tables.hpp"

namespace muster::test {

namespace {

using common::context;
using http::method;
using http::response;
using handled = boost::asio::awaitable<response>;

constexpr std::string_view text = "text/plain";

handled fixed(context&) {
  static const auto bytes = std::make_shared<const std::string>(
      http::render(http::reply(200, text, "fixed body")));
  ++what_was_seen().calls;
  co_return http::reply(bytes);
}

handled echo(context& c) {
  ++what_was_seen().calls;
  std::string out;
  for (const auto& [name, value] : c.request.params().all())
    out.append(name).append("=").append(value).append(";");
  if (!c.request.has_form())
    out.append("|").append(c.request.body);
  co_return http::reply(200, text, out);
}

handled item(context& c) {
  co_return http::reply(200, text,
                        std::string(c.request.path_value("id")) + " of "
                            + std::string(c.request.path));
}

handled whoami(context& c) {
  auto r = http::reply(200, text, std::string(c.request.source_ip()));
  r.headers.emplace_back("X-Evil", "a\r\nSet-Cookie: b");
  r.headers.emplace_back("X-Trace",
                         std::to_string(c.request.meta.trace.trace[0]));
  co_return r;
}

handled header(context& c) {
  co_return http::reply(
      200, text, std::string(c.request.header(c.request.path_value("name"))));
}

/// `size` bytes, made anew.
handled big(context& c) {
  const auto size = std::stoul(std::string(c.request.path_value("size")));
  co_return http::reply(200, text, std::string(size, 'b'));
}

/// Held until the client goes; says what it read of the request after that.
handled hold(context& c) {
  auto& s = what_was_seen();
  ++s.holding;
  auto inbox = common::actor_bridge::here().open_inbox();
  const auto wanted = c.request.params().get("ms", "60000");
  const auto until =
      c.node.time().steady() + milliseconds{std::stol(std::string(wanted))};
  co_await inbox->wait(until, c.client);
  --s.holding;
  if (c.client_gone())
    ++s.gone;
  co_return http::reply(200, text, "held " + std::string(c.request.body));
}

/// Is no long poll, so it runs on a worker loop.
handled until_allowed(context& c) {
  auto inbox = common::actor_bridge::here().open_inbox();
  while (!what_was_seen().may_end)
    co_await inbox->wait(c.node.time().steady() + milliseconds{5}, c.client);
  co_return http::reply(200, text, "ended");
}

/// `n` parts, each as soon as the one before it was taken.
handled parts(context& c) {
  const auto n = std::stoi(std::string(c.request.path_value("n")));
  co_return http::stream(
      200, "text/event-stream",
      [n, &c](http::body_writer& to) -> boost::asio::awaitable<void> {
        const std::string padding(
            c.request.params().find("large") ? 1U << 20U : 0U, ' ');
        for (int i = 0; i < n; ++i)
          if (!co_await to.write("part " + std::to_string(i) + padding + "\n"))
            break;
        if (c.request.params().find("fails"))
          throw std::runtime_error("in the middle");
      });
}

/// Two parts; the second one when the test says so.
handled export_all(context& c) {
  co_return http::stream(
      200, text, [&c](http::body_writer& to) -> boost::asio::awaitable<void> {
        auto& s = what_was_seen();
        ++s.holding;
        co_await to.write("first");
        auto inbox = common::actor_bridge::here().open_inbox();
        while (!s.may_end)
          co_await inbox->wait(c.node.time().steady() + milliseconds{5});
        co_await to.write(" and last");
        --s.holding;
      });
}

/// Says one thing, then is silent until the client goes.
handled events(context& c) {
  co_return http::stream(
      200, "text/event-stream",
      [&c](http::body_writer& to) -> boost::asio::awaitable<void> {
        ++what_was_seen().holding;
        auto inbox = common::actor_bridge::here().open_inbox();
        if (co_await to.write("data: first\n\n"))
          co_await inbox->wait(c.node.time().steady() + milliseconds{60'000},
                               c.client);
        --what_was_seen().holding;
      });
}

/// Sends back what comes, until the client closes or says "end".
handled chat(context& c) {
  co_return http::talk(
      c.request, [&c](http::websocket& with) -> boost::asio::awaitable<void> {
        auto inbox = common::actor_bridge::here().open_inbox();
        std::deque<std::string> heard;
        with.on_message = [&](std::string_view bytes) {
          heard.emplace_back(bytes);
          inbox->wake();
        };
        ++what_was_seen().holding;
        for (bool ends = false; !ends && !c.client_gone();) {
          if (heard.empty())
            co_await inbox->wait(c.node.time().steady() + milliseconds{60'000},
                                 c.client);
          for (; !heard.empty(); heard.pop_front()) {
            ends = heard.front() == "end";
            co_await with.write("heard " + heard.front(), true);
          }
        }
        --what_was_seen().holding;
      });
}

handled key(context& c) {
  co_return http::reply(200, text,
                        "[" + std::string(c.request.path_value("key")) + "]");
}

handled guarded(context& c) {
  const auto& who = c.request.caller;
  const auto more = who.may(access::action::read, "item/2");
  co_return http::reply(200, text,
                        "from " + std::string(who.from)
                            + ", 2: " + (more ? "yes" : "no"));
}

handled boom(context&) {
  throw std::runtime_error("a bug");
  co_return response{};
}

constexpr auto anybody = common::always_public;

const common::route rows[] = {
    {method::get, "/fixed", anybody, {}, &fixed},
    {method::get, "/echo", anybody, {}, &echo},
    {method::post, "/echo", anybody, {}, &echo, 100'000},
    {method::get, "/items/{id}", anybody, {}, &item},
    {method::get, "/items/first", anybody, {}, &fixed},
    {method::get, "/whoami", anybody, {}, &whoami},
    {method::get, "/header/{name}", anybody, {}, &header},
    {method::get, "/big/{size}", anybody, {}, &big},
    {method::get, "/hold", anybody, {}, &hold, 0, true},
    {method::post, "/hold", anybody, {}, &hold, 0, true},
    {method::get, "/slow", anybody, {}, &until_allowed},
    common::route{method::get, "/health", anybody, {}, &fixed}.with(
        common::route_trait::probe),
    {method::get, "/boom", anybody, {}, &boom},
    {method::get, "/parts/{n}", anybody, {}, &parts},
    {method::get, "/export", anybody, {}, &export_all},
    {method::get, "/events", anybody, {}, &events, 0, true},
    {method::get, "/chat", anybody, {}, &chat, 0, true},
    {method::get, "/old", anybody, common::compat_switch::console, &fixed},
    {method::get,
     "/guarded",
     {common::scope::open, common::action::read, common::resource::config},
     common::compat_switch::none,
     &guarded},
    {method::get,
     "/counted",
     {common::scope::open, common::action::read, common::resource::config},
     common::compat_switch::none,
     &fixed,
     0,
     false,
     "Counted"},
    {.verb = method::get,
     .pattern = "/cached",
     .needs = {common::scope::anonymous, common::action::none},
     .call = &fixed,
     .traits = common::route_trait::io_thread},
    {.verb = method::get,
     .pattern = "/heartbeat",
     .needs = {common::scope::anonymous, common::action::none},
     .call = &fixed,
     .traits = common::route_trait::urgent},
    {method::get,
     "/guarded/hold",
     {common::scope::open, common::action::read, common::resource::config},
     common::compat_switch::none,
     &hold,
     0,
     true},
    {method::get,
     "/unchecked",
     {.where = common::scope::product,
      .what = common::action::read,
      .checked_in_handler = true},
     common::compat_switch::none,
     &fixed},
};

const common::route key_rows[] = {
    {method::get, "/kv/{key...}", anybody, {}, &key},
    {method::get, "/kv/{key}/meta", anybody, {}, &key},
    {method::get, "/one/{key}", anybody, {}, &key},
};

std::vector<std::string> item_of(const common::route&,
                                 const http::request& request) {
  return {"item/" + std::string(request.params().get("item"))};
}

/// A bearer token, or user and password as parameters.
common::shown_credentials shown_by(const http::request& request) {
  auto shown = common::read_bearer(request);
  shown.user = request.params().get("user");
  shown.password = request.params().get("password");
  return shown;
}

} // namespace

seen& what_was_seen() {
  static seen s;
  return s;
}

std::span<const common::product> products() {
  static const common::product all[] = {{.name = "test",
                                         .context_path = "/app",
                                         .routes = rows,
                                         .name_resources = &item_of,
                                         .read_credentials = &shown_by},
                                        {.name = "keys",
                                         .context_path = "/keys",
                                         .routes = key_rows,
                                         .paths = {.slashes_in_values = true,
                                                   .ignores_last_slash = true,
                                                   .head_like_get = false}}};
  return all;
}

http::limits quick_limits() {
  http::limits l;
  l.head_timeout = milliseconds{300};
  l.body_timeout = milliseconds{300};
  l.body_total_timeout = milliseconds{1500};
  l.write_timeout = milliseconds{300};
  l.idle_timeout = milliseconds{10'000};
  return l;
}

http::server_settings running_server::quick_settings() {
  http::server_settings s;
  s.port = 0;
  s.limits = quick_limits();
  return s;
}

running_server::running_server(http::server_settings s, std::size_t threads)
    : pool({threads, {}}, node.system(), node.time()) {
  what_was_seen().calls = 0;
  what_was_seen().gone = 0;
  what_was_seen().may_end = false;
  pool.start();
  if (s.auth.any()) {
    common::authenticator_settings quick;
    quick.token_key = test_key();
    quick.checker_limits.cost = quick_cost;
    quick.login_limits.of_user.at_once = 2;
    s.authn = authn = std::make_shared<common::authenticator>(quick, node);
  }
  server = std::make_unique<http::server>(s, node, pool, products(), metrics);
  if (auto ok = server->start(); !ok)
    throw std::runtime_error(ok.error().message);
}

running_server::~running_server() {
  server->stop();
  if (authn)
    authn->stop();
  pool.stop();
}

} // namespace muster::test
