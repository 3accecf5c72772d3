#include "protocols/apis/nacos/http/calls.hpp"

#include <utility>

#include "actors/core/fitness/view.hpp"
#include "protocols/frontend/store/instance_calls.hpp"
#include "protocols/apis/nacos/codec/names.hpp"

namespace muster::nacos {

namespace {

std::string_view kind_word(bool ephemeral) noexcept {
  return ephemeral ? "ephemeral" : "persistent";
}

/// What Java says to an instance of the other kind.
api_error other_kind(const service_key& key, bool ephemeral) {
  std::string text = "errCode: 400, errMsg: Current service ";
  text += grouped_name(key);
  text += " is ";
  text += kind_word(!ephemeral);
  text += " service, can't register ";
  text += kind_word(ephemeral);
  text += " instance. ";
  return {400, wire_code::server_error, std::move(text)};
}

api_error registration_error(const error& e, const service_key& key,
                             bool ephemeral) {
  if (e.code == errc::failed_precondition)
    return other_kind(key, ephemeral);
  auto mapped = to_api_error(e);
  if (e.code == errc::invalid_argument)
    mapped.code = wire_code::instance_error;
  return mapped;
}

/// A majority that runs without this node lets the instance expire, unless it
/// gets the heartbeat too. SDKs repeat a refused one at their next server.
bool should_beat_elsewhere(const context& call) {
  const auto fitness = call.node.fitness();
  return fitness && fitness->may_be_cut_off
         && call.request.header("User-Agent").starts_with("Nacos-");
}

} // namespace

const http_parts& parts_of(const common::context& c) noexcept {
  static const http_parts none;
  return c.parts ? c.dependencies<http_parts>() : none;
}

naming::service_view_ptr view_of(context& c, const key_view& key) {
  return common::view_of(c.node, key);
}

bool exists(const naming::service_view* view) noexcept {
  return view && view->kind_fixed;
}

pb::Command stamped(context& c) {
  pb::Command command;
  command.set_time_ms(to_unix_ms(c.node.time().wall()));
  return command;
}

awaitable<or_error<void>> register_instance(context& c, service_key key,
                                            naming::instance instance) {
  const auto ephemeral = instance.ephemeral;
  auto client = http_client_id(instance.ip, instance.port, true);
  const auto done = co_await common::register_instance(
      asker_of(c), key, std::move(client), std::move(instance));
  if (!done)
    co_return refuse(registration_error(done.error(), key, ephemeral));
  co_return or_error<void>{};
}

awaitable<or_error<void>> remove_instance(context& c, service_key key,
                                          std::string_view ip,
                                          std::uint16_t port, bool ephemeral) {
  const common::instance_at where{ip, port, ephemeral};
  // It is removed in any case, because this node may not see a local one yet.
  const auto is_local = common::check_not_remote(c.node, key.view(), ip, port);
  const auto done = co_await common::remove_instance(
      asker_of(c), std::move(key), http_client_id(ip, port, true), where);
  if (!done)
    co_return refuse(to_api_error(done.error()));
  if (!is_local)
    co_return refuse(to_api_error(is_local.error()));
  co_return or_error<void>{};
}

awaitable<or_error<api::beat_answer>>
beat(context& c, service_key key, std::string_view ip, std::uint16_t port,
     std::optional<naming::instance> full) {
  const auto answer = co_await common::beat_instance(
      asker_of(c), key, http_client_id(ip, port, true), std::move(full));
  if (!answer)
    co_return refuse(registration_error(answer.error(), key, true));
  if (answer->known && should_beat_elsewhere(c))
    co_return refuse(to_api_error(
        {errc::unavailable, "this node has recorded the heartbeat, but cannot "
                            "reach a majority; retry on another node"}));
  co_return *answer;
}

or_error<naming::hosted_ptr> find_host(const naming::service_view* view,
                                       const service_key& key,
                                       std::string_view ip, std::uint16_t port,
                                       std::string_view cluster) {
  if (!view || view->hosts.empty())
    return refuse({404, wire_code::resource_not_found,
                   "no ips found for cluster " + std::string{cluster}
                       + " in service " + grouped_name(key)});
  for (const auto& host : hosts_at(view->hosts, ip, port))
    if (host->shown->cluster == cluster)
      return host;
  return refuse({404, wire_code::resource_not_found, "no matched ip found!"});
}

} // namespace muster::nacos
