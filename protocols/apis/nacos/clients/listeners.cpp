// Lists the listeners of configs and the versions that they have.
#include <map>

#include "protocols/apis/nacos/clients/routes.hpp"
#include "protocols/apis/nacos/clients/survey.hpp"
#include "protocols/apis/nacos/codec/client_caches.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/http/read.hpp"
#include "protocols/apis/nacos/http/resources.hpp"
#include "protocols/apis/nacos/http/routes.hpp"
#include "protocols/base/text/json_out.hpp"

namespace muster::nacos::clients {

namespace {
namespace listener_api {

using common::json_out;
using texts = std::map<std::string, std::string>;
/// The JSON of a response, without its envelope.
using data = awaitable<or_error<std::string>>;

bool is_v1(const context& c) {
  return c.row->pattern.starts_with("/v1/");
}

const config_names& names_of(const context& c) {
  return is_v1(c) ? config_names_v1 : config_names_v3_client;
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
  if (is_v1(c)) // misspelled on the wire
    out.member("collectStatus", 200).key("lisentersGroupkeyStatus");
  else
    out.member("queryType", type).key("listenersStatus");
  out.raw(json_of(md5s)).end();
  return body;
}

or_error<pb::WatchersAsked> asked_by_ip(const context& c) {
  const auto ip = trim(c.request.params().get("ip"));
  if (ip.empty())
    return refuse(is_v1(c) ? missing_servlet("ip") : missing_argument("ip"));
  pb::WatchersAsked asked;
  asked.set_ip(std::string(ip));
  return asked;
}

data listeners_of_config(context& c) {
  const auto key = read_config_key(c, names_of(c));
  if (!key)
    co_return refuse(key.error());
  pb::WatchersAsked asked;
  *asked.mutable_config() = name_of(*key);
  const auto found = co_await survey(c, std::move(asked));
  if (!found)
    co_return refuse(found.error());
  texts md5s;
  for (const auto& one : found->all())
    for (const auto& watch : one.watches())
      md5s[one.ip()] = watch.detail();
  co_return status_of(c, "config", md5s);
}

data configs_of_client(context& c) {
  auto asked = asked_by_ip(c);
  if (!asked)
    co_return refuse(asked.error());
  asked->mutable_config();
  const auto found = co_await survey(c, std::move(*asked));
  if (!found)
    co_return refuse(found.error());
  const auto space = c.request.params().get(names_of(c).space);
  const bool of_all = blank(space) && truth(c.request.params().get("all"));
  texts md5s;
  for (const auto& one : found->all())
    for (const auto& watch : one.watches())
      if (const auto key = key_of(watch.name());
          (of_all || key.space == space_or_public(space))
          && c.request.caller.may(access::action::read,
                                  resource_name(config_type, key)))
        md5s[group_key(key)] = watch.detail();
  co_return status_of(c, "ip", md5s);
}

data caches_of_client(context& c) {
  auto asked = asked_by_ip(c);
  if (!asked)
    co_return refuse(asked.error());
  auto names = names_of(c);
  names.missing = [](std::string_view name) {
    return invalid("invalid " + std::string(name) + " : null");
  };
  const auto key = read_config_key(c, names);
  if (!key)
    co_return refuse(key.error());
  *asked->mutable_cached() = name_of(*key);
  const auto found = co_await survey(c, std::move(*asked));
  if (!found)
    co_return refuse(found.error());
  texts all;
  for (const auto& one : found->all())
    for (const auto& each : one.cached())
      all[each.first] = each.second;
  co_return json_of(all);
}

template <data (*Make)(context&)>
awaitable<http::response> served(context& c) {
  auto made = co_await Make(c);
  if (!made)
    co_return error_reply(names_of(c).of, c.request, made.error());
  co_return is_v1(c) ? http::reply(200, json_utf8_type, std::move(*made))
                     : envelope(*made);
}

using common::action;
using common::compat_switch;
using common::permission;
using common::resource;
using common::scope;
using http::method;

constexpr permission config_in(scope where) {
  return {where, action::read, resource::config};
}
/// The handler omits what the caller is not allowed to read.
constexpr permission somebody_in(scope where) {
  return {where, action::read, resource::identity, "config/listeners"};
}
/// A client's report has more than the config: also its servers and how many
/// configs it listens to.
constexpr permission administrator{scope::admin, action::read, resource::fixed,
                                   "nacos/admin"};

constexpr common::route table[] = {
    {method::get, "/v1/cs/configs/listener", config_in(scope::open),
     compat_switch::console, &served<&listeners_of_config>},
    {method::get, "/v3/admin/cs/config/listener", config_in(scope::admin),
     compat_switch::none, &served<&listeners_of_config>},
    {method::get, "/v3/console/cs/config/listener", config_in(scope::console),
     compat_switch::none, &served<&listeners_of_config>},
    {method::get, "/v1/cs/listener", somebody_in(scope::open),
     compat_switch::console, &served<&configs_of_client>},
    {method::get, "/v3/admin/cs/listener", somebody_in(scope::admin),
     compat_switch::none, &served<&configs_of_client>},
    {method::get, "/v3/console/cs/config/listener/ip",
     somebody_in(scope::console), compat_switch::none,
     &served<&configs_of_client>},
    {method::get, "/v1/cs/metrics/cluster", administrator, compat_switch::admin,
     &served<&caches_of_client>},
    {method::get, "/v1/cs/metrics/current", administrator, compat_switch::admin,
     &served<&caches_of_client>},
    {method::get, "/v3/admin/cs/metrics/cluster", administrator,
     compat_switch::none, &served<&caches_of_client>},
    {method::get, "/v3/admin/cs/metrics/ip", administrator, compat_switch::none,
     &served<&caches_of_client>},
};

} // namespace listener_api
} // namespace

common::product listeners_product(std::shared_ptr<const http_parts> parts,
                                  std::string context_path) {
  auto out = product_beside(listener_api::table, std::move(parts),
                            std::move(context_path));
  out.name_resources = &resources_of;
  return out;
}

} // namespace muster::nacos::clients
