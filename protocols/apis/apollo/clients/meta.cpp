#include <algorithm>
#include <utility>

#include "actors/core/fitness/view.hpp"
#include "protocols/apis/apollo/clients/client_request.hpp"
#include "protocols/apis/apollo/clients/routes.hpp"
#include "protocols/frontend/pipeline/readiness.hpp"

namespace muster::apollo {

namespace {
namespace meta_api {

/// The Java client gives the meta service one second to respond.
constexpr milliseconds members_timeout{500};

/// Whether the text is valid between `http://` and `/`.
bool is_authority(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) {
    return c == ':' || c == '[' || c == ']' || c == '.'
           || model::apollo::is_name({&c, 1});
  });
}

/// This node is listed first, at the address that the client used.
awaitable<std::vector<std::string>> find_urls(const common::context& c) {
  const auto& shared = api_context_of(c);
  if (!shared.service_urls.empty())
    co_return shared.service_urls;
  const std::string front = c.request.is_tls ? "https://" : "http://";
  const auto host = c.request.header("Host");
  std::vector<std::string> urls;
  urls.push_back(front
                 + std::string(is_authority(host) ? host : shared.own_address)
                 + "/");
  if (c.node.facts().standalone)
    co_return urls;
  cl::Read what;
  what.set_doors(true);
  const auto meta =
      frontend::with_timeout(c.node, members_timeout, c.request.meta.trace);
  auto stored =
      co_await read<clients_domain>(c.node, meta, what, consistency::local);
  const auto found = std::move(stored).value_or(cl::Found{});
  const auto members = c.node.members();
  // Clients may reach the members that this node cannot.
  const auto fitness = c.node.fitness();
  const bool lists_all = fitness && fitness->may_be_cut_off;
  for (const auto& member : members->all)
    for (const auto& one : found.doors())
      if (member.id != members->self
          && (lists_all || member.state == api::member_state::up)
          && one.boot() == member.boot && one.member() == member.address())
        urls.push_back(front + one.address() + "/");
  co_return urls;
}

enum services : std::uint8_t { config = 1, admin = 2 };

/// The Open API at the same addresses takes the place of the admin service.
awaitable<http::response> list_services(common::context& c, unsigned wanted) {
  auto env = env_of(c);
  if (!env)
    co_return std::move(env.error());
  const auto urls = co_await find_urls(c);
  const auto below =
      c.request.path_value("env").empty() ? "" : "envs/" + *env + "/";
  json::array out;
  const auto add = [&](const char* name, const std::string& url) {
    out.push_back(json::object{
        {"appName", name}, {"instanceId", url}, {"homepageUrl", url}});
  };
  if ((wanted & config) != 0)
    for (const auto& url : urls)
      add("apollo-configservice", url + below);
  if ((wanted & admin) != 0)
    for (const auto& url : urls)
      add("apollo-adminservice", url);
  co_return ok(out);
}

template <unsigned Wanted>
awaitable<http::response> list(common::context& c) {
  return list_services(c, Wanted);
}

http::response tell(const common::context& c, std::string text) {
  auto env = env_of(c);
  return env ? http::reply(200, "text/plain;charset=UTF-8", std::move(text))
             : std::move(env.error());
}

awaitable<http::response> tell_net(common::context& c) {
  const auto& ip = c.node.facts().advertised_ip;
  co_return tell(c, "hostName [" + ip + "] hostIP [" + ip + "]");
}

awaitable<http::response> tell_server(common::context& c) {
  co_return tell(c, "environment [" + env_of(c).value_or("") + "] data center ["
                        + c.node.members()->own().datacenter + "]");
}

awaitable<http::response> tell_version(common::context& c) {
  co_return tell(c, "muster-" + c.node.facts().version);
}

/// Clients are served without a leader, and by a standalone node that cannot
/// write to its disk.
awaitable<http::response> health(common::context& c) {
  const bool is_up =
      pipeline::readiness_of(c.node, {.writable_storage = false}).is_ready();
  co_return http::reply(
      is_up ? 200 : 503,
      "application/vnd.spring-boot.actuator.v3+json;charset=UTF-8",
      is_up ? R"({"status":"UP"})" : R"({"status":"OUT_OF_SERVICE"})");
}

/// Clients do not sign the request that finds the servers.
constexpr common::permission discovery{.where = common::scope::anonymous,
                                       .what = common::action::none,
                                       .strict =
                                           common::strict_rule::unchanged};
constexpr common::permission server_facts{common::scope::anonymous,
                                          common::action::none};

using common::route_trait::io_thread;
constexpr auto get = http::method::get;
constexpr auto post = http::method::post;
constexpr common::route rows[] = {
    APOLLO_CLIENT_ROWS(get, "/", discovery, .call = &list<config | admin>,
                       .traits = common::route_trait::check_target),
    APOLLO_CLIENT_ROWS(get, "/services/config", discovery,
                       .call = &list<config>, .traits = io_thread),
    APOLLO_CLIENT_ROWS(post, "/services/config", discovery,
                       .call = &list<config>, .traits = io_thread),
    // The Java client sends this if the meta address ends with a slash.
    APOLLO_CLIENT_ROWS(get, "//services/config", discovery,
                       .call = &list<config>),
    APOLLO_CLIENT_ROWS(get, "/services/admin", server_facts,
                       .call = &list<admin>, .traits = io_thread),
    APOLLO_CLIENT_ROWS(post, "/services/admin", server_facts,
                       .call = &list<admin>, .traits = io_thread),
    APOLLO_CLIENT_ROWS(get, "/services/meta", server_facts, .call = &list<0>,
                       .traits = io_thread),
    APOLLO_CLIENT_ROWS(post, "/services/meta", server_facts, .call = &list<0>,
                       .traits = io_thread),
    APOLLO_CLIENT_ROWS(get, "/apollo/net", server_facts, .call = &tell_net),
    APOLLO_CLIENT_ROWS(get, "/apollo/server", server_facts,
                       .call = &tell_server),
    APOLLO_CLIENT_ROWS(get, "/apollo/version", server_facts,
                       .call = &tell_version)};
constexpr common::route health_rows[] = {
    {.verb = get,
     .pattern = "/health",
     .needs = common::always_public,
     .call = &health,
     .traits = common::route_trait::probe}};

} // namespace meta_api
} // namespace

std::span<const common::route> meta_routes() {
  return meta_api::rows;
}

std::span<const common::route> health_routes() {
  return meta_api::health_rows;
}

} // namespace muster::apollo
