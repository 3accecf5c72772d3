// Lists the publishers and subscribers of services.
#include <algorithm>
#include <set>
#include <vector>

#include "actors/core/distro/ring_of.hpp"
#include "protocols/apis/nacos/clients/routes.hpp"
#include "protocols/apis/nacos/clients/subscriptions.hpp"
#include "protocols/apis/nacos/clients/survey.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/http/paged.hpp"
#include "protocols/apis/nacos/http/read.hpp"
#include "protocols/apis/nacos/http/resources.hpp"
#include "protocols/apis/nacos/http/respond.hpp"
#include "protocols/apis/nacos/http/route_builders.hpp"
#include "protocols/apis/nacos/http/routes.hpp"
#include "protocols/base/text/json_out.hpp"

namespace muster::nacos::clients {

namespace {
namespace naming_api {

using common::json_out;

naming_names version_of(const context& c) {
  if (c.row->pattern.starts_with("/v1/"))
    return naming_names::v1;
  return c.row->pattern.starts_with("/v2/") ? naming_names::v2_argument
                                            : naming_names::v3;
}

bool is_v3(const context& c) {
  return version_of(c) == naming_names::v3;
}

/// Every node has all instances, so no other node is queried.
template <class Visit>
void visit_hosts(const context& c, const Visit& visit) {
  for (const auto& space : c.node.services().spaces())
    for (const auto& slot : c.node.services().in_space(space))
      if (const auto view = slot->view())
        for (const auto& host : view->hosts)
          if (host->is_own())
            visit(*view, *host);
}

/// Returns the port for pushes. Nacos reports no port for a stream.
std::uint32_t push_port(const pb::Watcher& one) {
  return one.has_stream() ? 0 : one.port();
}

std::string address_of(const pb::Watcher& one) {
  return one.has_stream() ? one.ip()
                          : one.ip() + ':' + std::to_string(one.port());
}

std::string_view or_unknown(const std::string& text) {
  return text.empty() ? std::string_view("unknown") : text;
}

// -- one service --------------------------------------------------------------

awaitable<or_error<pb::Watchers>> subscribers_of(context& c) {
  const auto key = read_service_view(c, version_of(c));
  MUSTER_CO_TRY(key);
  pb::WatchersAsked asked;
  *asked.mutable_service() = name_of(*key);
  co_return co_await survey(c, std::move(asked));
}

void write_subscriber(json_out& out, const pb::Watcher& one, bool v3) {
  const auto& watch = one.watches(0);
  const auto key = key_of(watch.name());
  out.object()
      .member("namespaceId", key.space)
      .member("ip", one.ip())
      .member("port", push_port(one))
      .member("agent", or_unknown(one.agent()));
  if (v3)
    out.member("groupName", key.group)
        .member("serviceName", key.name)
        .member("appName", or_unknown(one.app()));
  else
    out.member("serviceName", grouped_name(key.group, key.name))
        .member("addrStr", address_of(one))
        .member("app", or_unknown(one.app()))
        .member("cluster", watch.detail());
  out.end();
}

handled_json subscribers(context& c) {
  const auto wanted =
      read_page(c.request.params(), is_v3(c) ? 100 : 1000, !is_v3(c));
  MUSTER_CO_TRY(wanted);
  const auto found = co_await subscribers_of(c);
  MUSTER_CO_TRY(found);
  const auto total = static_cast<std::size_t>(found->all_size());
  const auto range = common::range_of(*wanted, total);
  std::string rows;
  json_out out(rows);
  out.array();
  for (auto i = range.begin; i < range.end; ++i)
    write_subscriber(out, found->all(static_cast<int>(i)), is_v3(c));
  out.end();
  if (is_v3(c))
    co_return page_json(*wanted, total, rows);
  std::string body;
  json_out(body)
      .object()
      .member_raw("subscribers", rows)
      .member("count", total)
      .end();
  co_return body;
}

bool is_asked_for(const context& c, std::string_view ip, std::uint32_t port) {
  const auto fits = [&c](std::string_view name, std::string_view value) {
    const auto wanted = trim(c.request.params().get(name));
    return wanted.empty() || wanted == value;
  };
  return fits("ip", ip) && fits("port", std::to_string(port));
}

handled_json subscribing_clients(context& c) {
  const auto found = co_await subscribers_of(c);
  MUSTER_CO_TRY(found);
  std::string body;
  json_out out(body);
  out.array();
  for (const auto& one : found->all()) {
    if (!is_asked_for(c, one.ip(), push_port(one)))
      continue;
    out.object().member("clientId", one.client_id());
    if (is_v3(c))
      out.member("appName", or_unknown(one.app()))
          .member("agent", or_unknown(one.agent()))
          .member("address", address_of(one));
    else
      out.member("ip", one.ip()).member("port", push_port(one));
    out.end();
  }
  out.end();
  co_return body;
}

handled_json publishing_clients(context& c) {
  const auto key = read_service_view(c, version_of(c));
  MUSTER_CO_TRY(key);
  const auto view = view_of(c, *key);
  if (!view)
    co_return "[]";
  std::string body;
  json_out out(body);
  out.array();
  for (const auto& host : view->hosts) {
    const auto& at = *host->registered;
    if (!host->is_own() || !is_asked_for(c, at.ip, at.port))
      continue;
    out.object()
        .member("clientId", host->client_id)
        .member("ip", at.ip)
        .member("port", at.port);
    if (is_v3(c))
      out.member("clusterName", at.cluster);
    out.end();
  }
  out.end();
  co_return body;
}

// -- one client ---------------------------------------------------------------

struct known_client {
  pb::Watcher about;
  std::vector<std::pair<service_key, naming::instance_ptr>> published;
};

awaitable<or_error<known_client>> find_client(context& c) {
  const std::string id(trim(c.request.params().get("clientId")));
  if (id.empty())
    co_return refuse(missing_argument("clientId"));
  pb::WatchersAsked asked;
  asked.set_clients(true);
  asked.set_client_id(id);
  const auto found = co_await survey(c, std::move(asked));
  MUSTER_CO_TRY(found);
  known_client out;
  if (!found->all().empty())
    out.about = found->all(0);
  out.about.set_client_id(id);
  visit_hosts(c, [&](const auto& view, const auto& host) {
    if (host.client_id != id)
      return;
    out.published.emplace_back(view.key, host.registered);
    // Heartbeat times are not recorded, so use the service's last change.
    if (!out.about.has_stream())
      out.about.set_active_ms(
          std::max(out.about.active_ms(), view.last_ref_ms));
  });
  if (found->all().empty() && out.published.empty())
    co_return refuse({404, wire_code::resource_not_found,
                      "clientId [ " + id + " ] not exist"});
  std::ranges::sort(out.published);
  co_return out;
}

handled_json client_ids(context& c) {
  pb::WatchersAsked asked;
  asked.set_clients(true);
  const auto found = co_await survey(c, std::move(asked));
  MUSTER_CO_TRY(found);
  std::set<std::string> ids;
  for (const auto& one : found->all())
    ids.insert(one.client_id());
  visit_hosts(
      c, [&ids](const auto&, const auto& host) { ids.insert(host.client_id); });
  std::string body;
  json_out(body).values(ids);
  co_return body;
}

void write_stream(json_out& out, const pb::Watcher& one) {
  if (one.has_stream())
    out.member("connectType", "GRPC")
        .member("appName", or_unknown(one.app()))
        .member("version", one.agent())
        .member("clientIp", one.ip());
  else
    for (const auto* name : {"connectType", "appName", "version", "clientIp"})
      out.member(name, nullptr);
  out.member("clientPort", one.has_stream() ? one.port() : 0U);
}

handled_json client_detail(context& c) {
  const auto found = co_await find_client(c);
  MUSTER_CO_TRY(found);
  const auto& id = found->about.client_id();
  std::string body;
  json_out out(body);
  out.object()
      .member("clientId", id)
      .member("ephemeral", !id.ends_with("#false"))
      .member("lastUpdatedTime", found->about.active_ms())
      .member("clientType", id.contains('#') ? "ipPort" : "connection");
  if (is_v3(c) || found->about.has_stream())
    write_stream(out, found->about);
  out.end();
  co_return body;
}

void begin_service(json_out& out, const key_view& key, bool v3) {
  out.object()
      .member(v3 ? "namespaceId" : "namespace", key.space)
      .member(v3 ? "groupName" : "group", key.group)
      .member("serviceName", key.name);
}

handled_json published_services(context& c) {
  const auto found = co_await find_client(c);
  MUSTER_CO_TRY(found);
  std::string body;
  json_out out(body);
  out.array();
  for (const auto& [key, at] : found->published) {
    begin_service(out, key.view(), is_v3(c));
    if (is_v3(c))
      out.member("subscriberInfo", nullptr)
          .key("publisherInfo")
          .object()
          .member("clientId", nullptr)
          .member("clusterName", at->cluster);
    else
      out.key("registeredInstance").object().member("cluster", at->cluster);
    out.member("ip", at->ip).member("port", at->port).end().end();
  }
  out.end();
  co_return body;
}

handled_json subscribed_services(context& c) {
  const auto known = co_await find_client(c);
  MUSTER_CO_TRY(known);
  pb::WatchersAsked asked;
  asked.mutable_service();
  asked.set_client_id(known->about.client_id());
  const auto found = co_await survey(c, std::move(asked));
  MUSTER_CO_TRY(found);
  const bool v3 = is_v3(c);
  std::string body;
  json_out out(body);
  out.array();
  for (const auto& one : found->all())
    for (const auto& watch : one.watches()) {
      begin_service(out, key_of(watch.name()), v3);
      if (v3)
        out.member("publisherInfo", nullptr);
      out.key("subscriberInfo")
          .object()
          .member(v3 ? "appName" : "app", or_unknown(one.app()))
          .member("agent", or_unknown(one.agent()))
          .member(v3 ? "address" : "addr", address_of(one))
          .end()
          .end();
    }
  out.end();
  co_return body;
}

handled_json responsible_server(context& c) {
  const auto place = read_place(c.request, version_of(c));
  MUSTER_CO_TRY(place);
  const auto ring = distro::ring_of(*c.node.members());
  const auto* who = ring->find(
      ring->responsible(http_client_id(place->ip, place->port, true)));
  if (!who)
    co_return fail(errc::unavailable,
                   "no member is accepting clients; try again later");
  std::string body;
  json_out(body).object().member("responsibleServer", who->address).end();
  co_return body;
}

constexpr common::route table[] = {
    on_get("/v1/ns/service/subscribers", ns_open.read, &serve<subscribers>),
    on_get("/v3/admin/ns/service/subscribers", ns_admin.read,
           &serve<subscribers>),
    on_get("/v3/console/ns/service/subscribers", ns_console.read,
           &serve<subscribers>),
    on_get("/v3/admin/ns/service/subscriptions", ns_admin.list,
           &serve<subscriptions>),
    on_get("/v3/console/ns/service/subscriptions", ns_console.list,
           &serve<subscriptions>),
    on_get("/v2/ns/client", reads_server, &serve<client_detail>),
    on_get("/v2/ns/client/list", reads_server, &serve<client_ids>),
    on_get("/v2/ns/client/publish/list", reads_server,
           &serve<published_services>),
    on_get("/v2/ns/client/subscribe/list", reads_server,
           &serve<subscribed_services>),
    on_get("/v2/ns/client/service/publisher/list", reads_server,
           &serve<publishing_clients>),
    on_get("/v2/ns/client/service/subscriber/list", reads_server,
           &serve<subscribing_clients>),
    on_get("/v3/admin/ns/client", reads_server, &serve<client_detail>),
    on_get("/v3/admin/ns/client/list", reads_server, &serve<client_ids>),
    on_get("/v3/admin/ns/client/publish/list", reads_server,
           &serve<published_services>),
    on_get("/v3/admin/ns/client/subscribe/list", reads_server,
           &serve<subscribed_services>),
    on_get("/v3/admin/ns/client/service/publisher/list", reads_server,
           &serve<publishing_clients>),
    on_get("/v3/admin/ns/client/service/subscriber/list", reads_server,
           &serve<subscribing_clients>),
    on_get("/v1/ns/operator/distro/client", reads_server,
           &serve<responsible_server>),
    on_get("/v1/ns/ops/distro/client", reads_server,
           &serve<responsible_server>),
    on_get("/v3/admin/ns/client/distro", reads_server,
           &serve<responsible_server>),
};

} // namespace naming_api
} // namespace

common::product naming_product(std::shared_ptr<const http_parts> deps,
                               std::string context_path) {
  auto out = product_beside(naming_api::table, std::move(deps),
                            std::move(context_path));
  out.name_resources = &resources_of;
  return out;
}

} // namespace muster::nacos::clients
