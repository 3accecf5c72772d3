#include <algorithm>
#include <utility>

#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/apollo/text.hpp"
#include "protocols/apis/apollo/clients/client_request.hpp"
#include "protocols/apis/apollo/clients/routes.hpp"
#include "protocols/apis/apollo/clients/visits.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/store/rollout_readers.hpp"

namespace muster::apollo {

namespace {
namespace config_api {

/// This covers an election. After that, the client should try another server.
constexpr milliseconds lag_timeout{2'000};
constexpr milliseconds miss_timeout{500};
constexpr std::string_view text_type = "text/plain;charset=UTF-8";

enum class form : std::uint8_t { config, properties, json, raw };

/// Returns the newest notification ID that the client has seen, or 0 if none.
std::uint64_t newest_in(std::string_view messages) {
  std::uint64_t newest = 0;
  if (messages.empty())
    return newest;
  const auto document = common::parse_json(messages);
  if (const auto* details = document ? (*document)->find("details") : nullptr)
    for (const auto& one : details->members())
      newest = std::max(
          newest, parse_number<std::uint64_t>(one.value.text()).value_or(0));
  return newest;
}

void add_values(common::json_out& to, const cl::Served& served) {
  to.object();
  for (const auto& one : served.values())
    to.member(one.key(), one.value());
  to.end();
}

void add_differences(common::json_out& to, const cl::Served& served) {
  using difference = cl::Served::Difference;
  to.array();
  for (const auto& one : served.differences()) {
    to.object().member("key", one.key());
    if (one.kind() != difference::DELETED)
      to.member("newValue", one.value());
    to.member("configurationChangeType", difference::Kind_Name(one.kind()))
        .end();
  }
  to.end();
}

http::response as_config(const http::request& request,
                         const cl::Served& served) {
  std::string body;
  common::json_out out(body);
  out.object()
      .member("appId", request.path_value("appId"))
      .member("cluster", served.cluster())
      .member("namespaceName", request.path_value("namespace"));
  if (served.is_incremental()) {
    out.member("configSyncType", "IncrementalSync");
    add_differences(out.key("configurationChanges"), served);
  } else {
    add_values(out.key("configurations"), served);
  }
  out.member("releaseKey", served.release_key()).end();
  return http::reply(200, json_type, std::move(body));
}

std::string_view type_of(std::string_view format) {
  if (format == "json")
    return json_type;
  if (format == "yml" || format == "yaml")
    return "application/yaml;charset=UTF-8";
  return format == "xml" ? "application/xml;charset=UTF-8" : text_type;
}

http::response as_file(const http::request& request, const cl::Served& served,
                       form wanted) {
  const auto format = model::apollo::format_of(request.path_value("namespace"));
  http::response out;
  if (wanted == form::json) {
    std::string body;
    common::json_out writer(body);
    add_values(writer, served);
    out = http::reply(200, json_type, std::move(body));
  } else if (wanted == form::properties || format == "properties") {
    out = http::reply(200, text_type,
                      model::apollo::properties_text(served.values()));
  } else {
    const auto content = std::ranges::find(
        served.values(), model::apollo::content_key, &ap::Value::key);
    if (content == served.values().end())
      return framework_error(404, "the release has no content", request);
    out = http::reply(200, type_of(format), content->value());
    // A browser would run the scripts of an XML file.
    out.headers.emplace_back("Content-Security-Policy", "sandbox");
  }
  out.headers.emplace_back("X-Content-Type-Options", "nosniff");
  return out;
}

http::response answer(const common::context& c, const cl::Read::Config& asked,
                      cl::Served& served, form wanted) {
  if (served.sources().empty())
    return framework_error(
        404,
        "Could not load configurations with appId: " + asked.client().app()
            + ", clusterName: " + asked.client().cluster()
            + ", namespace: " + std::string(c.request.path_value("namespace")),
        c.request);
  const auto& held = asked.release_key();
  const bool is_same = held == served.release_key();
  for (const auto& client = asked.client();
       const auto& selection : served.selections())
    frontend::note_reader(selection,
                          {.key = client.ip(),
                           .zone = client.data_center(),
                           .process = client.app(),
                           .program = c.request.header("User-Agent"),
                           .kind = is_same ? frontend::config_read::confirmation
                                           : frontend::config_read::download,
                           .app = client.app(),
                           .subject = client.app()});
  for (auto& one : *served.mutable_sources()) {
    *one.mutable_client() = asked.client();
    one.set_seen_ms(to_unix_ms(c.node.time().wall()));
    api_context_of(c).visits->add(std::move(one),
                                  !is_same && !held.empty() && held != "-1");
  }
  if (wanted != form::config)
    return as_file(c.request, served, wanted);
  return is_same ? not_modified() : as_config(c.request, served);
}

awaitable<http::response> serve_config(common::context& c, form wanted) {
  const auto& request = c.request;
  const auto& query = request.params();
  auto who = parse_client_request(c, query, request.path_value("appId"),
                                  request.path_value("cluster"));
  if (!who)
    co_return std::move(who.error());
  cl::Read what;
  auto& asked = *what.mutable_config();
  asked.set_env(std::move(who->env));
  *asked.mutable_client() = std::move(who->client);
  asked.set_label(std::string(query.get("label")));
  asked.set_name(to_utf8(without_suffix(request.path_value("namespace"))));
  if (wanted == form::config)
    asked.set_release_key(std::string(query.get("releaseKey")));
  for (bool is_first = true;; is_first = false) {
    auto found = co_await look_up(c.node, what, request.meta.trace);
    if (!found)
      co_return not_ready(found.error());
    if (auto refusal = check_access_key(c, found->guard()))
      co_return std::move(*refusal);
    // A notified client fetches only once and keeps what it gets.
    const bool lags = newest_in(query.get("messages")) > found->last_notice();
    // A 404 stops a client, so a missing first release is worth a recheck too.
    const bool may_lag =
        found->served().sources().empty() && !c.node.facts().standalone;
    if (is_first && (lags || may_lag)) {
      const auto meta = frontend::with_timeout(
          c.node, lags ? lag_timeout : miss_timeout, request.meta.trace);
      const auto caught_up = co_await store_of(c.node, meta).barrier();
      if (caught_up)
        continue;
      if (lags)
        co_return not_ready(caught_up.error());
    }
    co_return answer(c, asked, *found->mutable_served(), wanted);
  }
}

template <form Wanted>
awaitable<http::response> serve_as(common::context& c) {
  return serve_config(c, Wanted);
}

constexpr auto get = http::method::get;
constexpr common::route rows[] = {
    APOLLO_CLIENT_ROWS(get, "/configs/{appId}/{cluster}/{namespace}",
                       by_access_key, .call = &serve_as<form::config>,
                       .traits = common::route_trait::io_thread),
    APOLLO_CLIENT_ROWS(get, "/configfiles/{appId}/{cluster}/{namespace}",
                       by_access_key, .call = &serve_as<form::properties>,
                       .traits = common::route_trait::io_thread),
    APOLLO_CLIENT_ROWS(get, "/configfiles/json/{appId}/{cluster}/{namespace}",
                       by_access_key, .call = &serve_as<form::json>,
                       .traits = common::route_trait::io_thread),
    APOLLO_CLIENT_ROWS(get, "/configfiles/raw/{appId}/{cluster}/{namespace}",
                       by_access_key, .call = &serve_as<form::raw>,
                       .traits = common::route_trait::io_thread)};

} // namespace config_api
} // namespace

std::span<const common::route> config_routes() {
  return config_api::rows;
}

} // namespace muster::apollo
