#include "protocols/apis/conflux/watch/routes.hpp"

#include <array>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/utc_text.hpp"
#include "protocols/apis/conflux/http/responses.hpp"
#include "protocols/apis/conflux/operations/views.hpp"
#include "protocols/apis/conflux/watch/subscription.hpp"
#include "protocols/base/http/origin.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/frontend/pipeline/request_access.hpp"
#include "protocols/frontend/watch/adapters.hpp"

namespace muster::conflux {

namespace {
namespace watch_api {

using key_list = std::vector<std::string>;

/// Heartbeats let clients and proxies distinguish a quiet node from a dead one.
constexpr milliseconds beat_every{15'000};
/// The limits for a WebSocket's messages that await a response.
constexpr std::size_t orders_max = 1'024;
constexpr std::size_t order_bytes_max = std::size_t{1} << 20;

std::string render(const notice& told) {
  constexpr std::array types{"UPSERT", "DELETE", "LAGGED"};
  const auto name = name_of_key(told.key).value_or(pb::Name{});
  std::string text;
  common::json_out out(text);
  out.object().member("event_type", types[std::to_underlying(told.what)]);
  out.member("key", told.key).key("identifier").object();
  out.member("tenant", name.tenant()).member("app", name.app());
  out.member("env", name.env()).member("config_name", name.name()).end();
  if (told.what != notice::kind::lagged)
    out.member("new_version", told.version)
        .member("description", told.description)
        .member("timestamp", rfc3339_millis(told.time_ms));
  out.end();
  return text;
}

/// A thread sends a notice to all its watchers in turn, so it is rendered only
/// once. The result is valid until the next call.
const std::string& event_of(const notice_ptr& told) {
  thread_local notice_ptr last;
  thread_local std::string text;
  if (told != last) {
    text = render(*told);
    last = told;
  }
  return text;
}

std::string event_of(std::string_view type, const key_list& keys) {
  std::string text;
  common::json_out out(text);
  out.object().member("event_type", type).key("keys").values(keys).end();
  return text;
}

std::string event_of(std::string_view type, const error& why) {
  std::string text;
  common::json_out(text)
      .object()
      .member("event_type", type)
      .member("code", to_string(why.code))
      .member("message", why.message)
      .end();
  return text;
}

/// A client's message on a WebSocket.
struct order {
  bool subscribes = true;
  key_list keys;
};

result<order> order_of(std::string_view text) {
  using common::json_kind;
  const auto said =
      common::parse_json(text, {.memory_bytes_max = 4 * order_bytes_max});
  MUSTER_TRY(said);
  const auto type = (**said)["type"].text();
  const auto& keys = (**said)["keys"];
  const bool subscribes = common::same_letters(type, "subscribe");
  if (!keys.is(json_kind::array)
      || !(subscribes || common::same_letters(type, "unsubscribe")))
    return fail(errc::invalid_argument,
                R"(a message has a "type", "subscribe" or "unsubscribe", )"
                R"(and a list of "keys")");
  order out{subscribes, {}};
  for (const auto& key : keys.items()) {
    MUSTER_TRY(name_of_key(key.text()));
    out.keys.emplace_back(key.text());
  }
  return out;
}

/// One streaming request. It is used on the connection's thread.
class http_watch {
public:
  http_watch(common::context& request, key_list first)
      : request_(request), first_(std::move(first)),
        watches_(request.node, api_context_of(request),
                 request.admission->monitor(), request.admission->is_checked,
                 request.request.source_ip()) {}

  bool has_keys() const { return !first_.empty(); }
  awaitable<result<void>> begin() { return watches_.add(first_); }
  awaitable<void> send_events(http::body_writer& to);
  awaitable<void> talk(http::websocket& with);

  void hear(std::string_view message) {
    order_bytes_ += message.size();
    is_flooded_ = is_flooded_ || orders_.size() >= orders_max
                  || order_bytes_ > order_bytes_max;
    if (!is_flooded_)
      orders_.emplace_back(message);
    watches_.wake();
  }

private:
  awaitable<frontend::next_call> step(frontend::stream_sink& to);
  awaitable<std::string> obey(std::string message);

  common::context& request_;
  key_list first_;
  subscription watches_;
  std::vector<std::string> orders_;
  std::size_t order_bytes_ = 0;
  bool is_flooded_ = false;
};

awaitable<void> http_watch::send_events(http::body_writer& to) {
  return frontend::pump(
      watches_, to, request_.client,
      [this](frontend::stream_sink& sink) { return step(sink); }, beat_every);
}

awaitable<void> http_watch::talk(http::websocket& with) {
  return frontend::pump(
      watches_, with, request_.client,
      [this](frontend::stream_sink& sink) { return step(sink); });
}

awaitable<std::string> http_watch::obey(std::string message) {
  const auto wanted = order_of(message);
  if (!wanted)
    co_return event_of("REFUSED", wanted.error());
  if (!wanted->subscribes) {
    watches_.remove(wanted->keys);
    co_return event_of("UNSUBSCRIBED", wanted->keys);
  }
  const auto added = co_await watches_.add(wanted->keys);
  co_return added ? event_of("SUBSCRIBED", wanted->keys)
                  : event_of("REFUSED", added.error());
}

/// HTTP sinks accept everything; the pump waits for slow clients between steps.
awaitable<frontend::next_call> http_watch::step(frontend::stream_sink& to) {
  if (has_keys())
    to.offer(event_of("SUBSCRIBED", std::exchange(first_, {})), "subscribed");
  order_bytes_ = 0;
  auto orders = std::exchange(orders_, {});
  for (auto& message : orders) {
    auto answered = co_await obey(std::move(message));
    to.offer(std::move(answered));
  }
  const auto taken = co_await watches_.take();
  auto allowed = watches_.check_can_continue();
  if (is_flooded_)
    allowed = fail(errc::resource_exhausted, "too many messages at once");
  if (!allowed) {
    to.offer(event_of("CLOSED", allowed.error()), "closed");
    co_return std::nullopt;
  }
  for (const auto& one : taken)
    to.offer(event_of(one),
             one->what == notice::kind::lagged ? "lagged" : "change");
  co_return watches_.now() + beat_every;
}

/// Browsers cannot set headers on these requests, so the query is read too.
common::shown_credentials read_token(const http::request& request) {
  auto shown = common::read_bearer(request);
  if (shown.empty())
    shown.token = request.params().get("access_token");
  return shown;
}

http::response answer_of(const http::request& request, bool talks,
                         const std::shared_ptr<http_watch>& one) {
  if (talks)
    return http::talk(request, [one](http::websocket& with) {
      with.on_message = [one](std::string_view text) { one->hear(text); };
      return one->talk(with);
    });
  auto out = frontend::sse_response(
      [one](http::body_writer& to) { return one->send_events(to); });
  out.headers.emplace_back("Cache-Control", "no-store");
  return out;
}

awaitable<http::response> watch(common::context& c) {
  const bool talks =
      common::same_letters(c.request.header("Upgrade"), "websocket");
  if (talks && common::is_from_other_site(c.request))
    co_return respond(error{errc::permission_denied,
                            "cross-origin watch requests are not allowed"});
  key_list keys;
  for (const auto& [name, value] : c.request.params().all())
    if (name == "key")
      keys.emplace_back(value);
  if (keys.empty() && !talks)
    co_return respond(
        error{errc::invalid_argument,
              "specify the configs to watch with ?key=tenant/app/env/name"});
  const auto one = std::make_shared<http_watch>(c, std::move(keys));
  if (one->has_keys()) {
    const auto begun = co_await one->begin();
    if (!begun)
      co_return respond(begun.error());
  }
  co_return answer_of(c.request, talks, one);
}

constexpr std::array rows{common::route{.verb = http::method::get,
                                        .pattern = "/api/v1/watch",
                                        .needs = reads,
                                        .call = &watch,
                                        .long_poll = true}};

} // namespace watch_api
} // namespace

common::product watch_product(std::shared_ptr<const api_context> shared) {
  auto out = product_of("", watch_api::rows, std::move(shared));
  out.read_credentials = &watch_api::read_token;
  return out;
}

} // namespace muster::conflux
