// Lists the listeners of configs and the versions that they have.
#include <map>

#include "protocols/apis/nacos/clients/routes.hpp"
#include "protocols/apis/nacos/clients/survey.hpp"
#include "protocols/apis/nacos/codec/client_caches.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/http/read.hpp"
#include "protocols/apis/nacos/http/resources.hpp"
#include "protocols/apis/nacos/http/respond.hpp"
#include "protocols/apis/nacos/http/route_builders.hpp"
#include "protocols/apis/nacos/http/routes.hpp"
#include "protocols/base/text/json_out.hpp"

namespace muster::nacos::clients {

namespace {
namespace listener_api {

using common::json_out;
using texts = std::map<std::string, std::string>;

const config_names& names_of(const context& c) {
  return is_of_v1(c) ? config_names_v1 : config_names_v3_client;
}

std::string json_of(const texts& members) {
  std::string body;
  json_out out(body);
  out.object();
  for (const auto& [name, text] : members)
    out.member(name, text);
  out.end();
  return body;
}

std::string status_of(const context& c, std::string_view type,
                      const texts& md5s) {
  std::string body;
  json_out out(body);
  out.object();
  if (is_of_v1(c)) // misspelled on the wire
    out.member("collectStatus", 200).key("lisentersGroupkeyStatus");
  else
    out.member("queryType", type).key("listenersStatus");
  out.raw(json_of(md5s)).end();
  return body;
}

or_error<pb::WatchersAsked> asked_by_ip(const context& c) {
  const auto ip = trim(c.request.params().get("ip"));
  if (ip.empty())
    return refuse(is_of_v1(c) ? missing_servlet("ip") : missing_argument("ip"));
  pb::WatchersAsked asked;
  asked.set_ip(std::string(ip));
  return asked;
}

handled_json listeners_of_config(context& c) {
  const auto key = read_config_key(c, names_of(c));
  MUSTER_CO_TRY(key);
  pb::WatchersAsked asked;
  *asked.mutable_config() = name_of(*key);
  const auto found = co_await survey(c, std::move(asked));
  MUSTER_CO_TRY(found);
  texts md5s;
  for (const auto& one : found->all())
    for (const auto& watch : one.watches())
      md5s[one.ip()] = watch.detail();
  co_return status_of(c, "config", md5s);
}

handled_json configs_of_client(context& c) {
  auto asked = asked_by_ip(c);
  MUSTER_CO_TRY(asked);
  asked->mutable_config();
  const auto found = co_await survey(c, std::move(*asked));
  MUSTER_CO_TRY(found);
  const auto space = c.request.params().get(names_of(c).space);
  const bool of_all = blank(space) && truth(c.request.params().get("all"));
  texts md5s;
  for (const auto& one : found->all())
    for (const auto& watch : one.watches())
      if (const auto key = key_of(watch.name());
          (of_all || key.space == space_or_public(space))
          && is_readable(c.request.caller, config_type, key))
        md5s[group_key(key)] = watch.detail();
  co_return status_of(c, "ip", md5s);
}

handled_json caches_of_client(context& c) {
  auto asked = asked_by_ip(c);
  MUSTER_CO_TRY(asked);
  auto names = names_of(c);
  names.missing = [](std::string_view name) {
    return invalid("invalid " + std::string(name) + " : null");
  };
  const auto key = read_config_key(c, names);
  MUSTER_CO_TRY(key);
  *asked->mutable_cached() = name_of(*key);
  const auto found = co_await survey(c, std::move(*asked));
  MUSTER_CO_TRY(found);
  texts all;
  for (const auto& one : found->all())
    for (const auto& each : one.cached())
      all[each.first] = each.second;
  co_return json_of(all);
}

using common::action;
using common::permission;
using common::resource;
using common::scope;

constexpr permission config_in(scope where) {
  return {where, action::read, resource::config};
}
/// The handler omits what the caller is not allowed to read.
constexpr permission somebody_in(scope where) {
  return {where, action::read, resource::identity, "config/listeners"};
}

constexpr common::route table[] = {
    legacy_console(on_get("/v1/cs/configs/listener", config_in(scope::open),
                          &serve<listeners_of_config>)),
    on_get("/v3/admin/cs/config/listener", config_in(scope::admin),
           &serve<listeners_of_config>),
    on_get("/v3/console/cs/config/listener", config_in(scope::console),
           &serve<listeners_of_config>),
    legacy_console(on_get("/v1/cs/listener", somebody_in(scope::open),
                          &serve<configs_of_client>)),
    on_get("/v3/admin/cs/listener", somebody_in(scope::admin),
           &serve<configs_of_client>),
    on_get("/v3/console/cs/config/listener/ip", somebody_in(scope::console),
           &serve<configs_of_client>),
    // A client's report has more than the config: also its servers and how many
    // configs it listens to.
    on_get("/v1/cs/metrics/cluster", reads_server, &serve<caches_of_client>),
    on_get("/v1/cs/metrics/current", reads_server, &serve<caches_of_client>),
    on_get("/v3/admin/cs/metrics/cluster", reads_server,
           &serve<caches_of_client>),
    on_get("/v3/admin/cs/metrics/ip", reads_server, &serve<caches_of_client>),
};

} // namespace listener_api
} // namespace

common::product listeners_product(std::shared_ptr<const http_parts> deps,
                                  std::string context_path) {
  auto out = product_beside(listener_api::table, std::move(deps),
                            std::move(context_path));
  out.name_resources = &resources_of;
  return out;
}

} // namespace muster::nacos::clients
