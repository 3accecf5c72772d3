#include "protocols/apis/nacos/codec/instance_json.hpp"
#include "protocols/apis/nacos/codec/json_fields.hpp"
#include "protocols/apis/nacos/codec/list_stamps.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/http/credentials.hpp"
#include "protocols/apis/nacos/http/handlers.hpp"
#include "protocols/apis/nacos/http/naming_forms.hpp"
#include "protocols/apis/nacos/http/naming_switches.hpp"
#include "protocols/apis/nacos/http/read.hpp"
#include "protocols/apis/nacos/http/render_in_worker.hpp"
#include "protocols/apis/nacos/udp/agent.hpp"
#include "protocols/apis/nacos/udp/pusher.hpp"
#include "protocols/base/async/render_slots.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/auth/authenticator.hpp"
#include "protocols/frontend/routing/audit_overwrite.hpp"
#include "protocols/frontend/store/large_service.hpp"

/// Instances: register, remove, look up, list, beat.
namespace muster::nacos {

namespace {

namespace slot = common::service_slot;
using common::json_out;

constexpr std::string_view ok_text = "ok";
constexpr std::string_view ok_json = R"("ok")";

constexpr list_form v2_list{true, false};

family family_of(naming_names how) noexcept {
  return how == naming_names::v1 ? family::naming_v1 : family::envelope;
}

/// `ok` in the version's form, or the error.
response ok_or_error(context& c, naming_names how, const or_error<void>& done) {
  if (!done)
    return error_reply(family_of(how), c.request, done.error());
  return how == naming_names::v1 ? text_reply(200, std::string{ok_text})
                                 : envelope(ok_json);
}

switch_values switches_now(const context& c) {
  const auto& switches = parts_of(c).switches;
  return switches ? switches->now() : switch_values{};
}

bool is_ephemeral(const context& c, bool unless_said) {
  const auto flag = c.request.params().get("ephemeral");
  return blank(flag) ? unless_said : truth(flag);
}

bool is_ephemeral(const context& c) {
  return is_ephemeral(c, switches_now(c).ephemeral_by_default);
}

awaitable<or_error<void>> do_register(context& c, naming_names how) {
  auto key = read_service_key(c, how);
  if (!key)
    co_return refuse(std::move(key.error()));
  auto instance = read_instance(c, how);
  if (!instance)
    co_return refuse(std::move(instance.error()));
  instance->ephemeral = is_ephemeral(c);
  co_return co_await register_instance(c, std::move(*key),
                                       std::move(*instance));
}

awaitable<or_error<void>> do_remove(context& c, naming_names how) {
  auto key = read_service_key(c, how);
  if (!key)
    co_return refuse(std::move(key.error()));
  const auto place = read_place(c.request, how);
  if (!place)
    co_return refuse(place.error());
  co_return co_await remove_instance(c, std::move(*key), place->ip, place->port,
                                     is_ephemeral(c));
}

/// Clients remove blindly when they stop; an operator is told why an instance
/// would stay.
or_error<void> check_removal(const naming::service_view& view,
                             const instance_place& place, bool ephemeral) {
  const auto client = http_client_id(place.ip, place.port, ephemeral);
  const naming::hosted_instance* stays = nullptr;
  for (const auto& host : hosts_at(view.hosts, place.ip, place.port)) {
    if (host->is_own() && host->client_id == client)
      return {};
    stays = host.get();
  }
  if (stays == nullptr)
    return {};
  if (!stays->is_own())
    return refuse(belongs_to_other_api(*stays));
  if (stays->shown->ephemeral != ephemeral)
    return {}; // it is not the one that is meant
  return refuse({400, wire_code::instance_error,
                 "the instance is registered by the open connection "
                     + stays->client_id
                     + "; stop that client, or disable the instance"});
}

awaitable<or_error<void>> remove_by_operator(context& c) {
  const auto key = read_service_key(c, naming_names::v3);
  if (!key)
    co_return refuse(key.error());
  const auto place = read_place(c.request, naming_names::v3);
  if (!place)
    co_return refuse(place.error());
  const auto view = view_of(c, key->view());
  const bool ephemeral = is_ephemeral(c, !view || view->definition.ephemeral);
  if (view)
    if (auto fine = check_removal(*view, *place, ephemeral); !fine)
      co_return fine;
  co_return co_await remove_instance(c, *key, place->ip, place->port, ephemeral);
}

/// One instance as the detail calls show it; v1 calls its service `service`.
void write_detail(json_out& out, const naming::instance& shown,
                  const service_key& key, std::string_view service_member) {
  out.object()
      .member(service_member, grouped_name(key))
      .member("ip", shown.ip)
      .member("port", shown.port)
      .member("clusterName", shown.cluster)
      .member("weight", shown.weight)
      .member("healthy", shown.healthy)
      .member("instanceId", naming::id_of(shown, key.view()))
      .key("metadata");
  write_metadata(out, shown.metadata);
  out.end();
}

or_error<std::string> do_get(context& c, naming_names how,
                             std::string_view service_member) {
  const auto key = read_service_key(c, how);
  if (!key)
    return refuse(key.error());
  const auto place = read_place(c.request, how);
  if (!place)
    return refuse(place.error());
  const auto view = view_of(c, key->view());
  const auto host =
      find_host(view.get(), *key, place->ip, place->port, place->cluster);
  if (!host)
    return refuse(host.error());
  std::string body;
  json_out out(body);
  if (how == naming_names::v3)
    write_instance(out, *(*host)->shown, grouped_name(*key), false);
  else
    write_detail(out, *(*host)->shown, *key, service_member);
  return body;
}

naming::selection selection_of(const common::params& params,
                               std::string_view clusters_name) {
  return {trim(params.get(clusters_name)), truth(params.get("healthyOnly")),
          false};
}

std::uint64_t list_stamp(context& c, const naming::service_view* view) {
  const auto now = c.node.time().wall();
  return polled_stamp(view ? view->last_ref_ms : to_unix_ms(now), now);
}

/// ServiceInfo of a service, known or not.
std::string list_json(context& c, const key_view& key,
                      const naming::service_view* view,
                      const naming::selection& wanted, const list_form& form) {
  std::string body;
  json_out out(body);
  const auto stamp = list_stamp(c, view);
  if (view)
    write_service_info(out, *view, wanted, stamp, form);
  else
    write_empty_service_info(out, key, wanted.clusters, stamp, form);
  return body;
}

/// The usual list, all clusters, is rendered once per view. A new stamp costs
/// only a copy.
response cached_list(const naming::service_view& view, std::uint64_t stamp) {
  if (auto kept = view.rendered.find(slot::http_list)) {
    const auto digits = std::to_string(stamp);
    const auto kept_digits = stamp_in(*kept);
    if (kept_digits == digits)
      return http::reply(std::move(kept));
    if (kept_digits.size() == digits.size()) {
      auto copy = *kept;
      copy.replace(static_cast<std::size_t>(kept_digits.data() - kept->data()),
                   digits.size(), digits);
      return http::reply(view.rendered.keep(slot::http_list, std::move(copy)));
    }
  }
  constexpr std::size_t usual_bytes = 384; // of an instance
  std::string body;
  body.reserve((view.hosts.size() + 1) * usual_bytes);
  json_out out(body);
  write_service_info(out, view, {}, stamp, list_form_v1);
  return http::reply(view.rendered.keep(
      slot::http_list, http::render(json_reply(std::move(body)))));
}

/// Tells later whether whoever polls may still read that service.
udp::reading_right right_to_read(const context& c, const key_view& key) {
  const auto& authn = parts_of(c).authn;
  const auto credentials = read_credentials(c.request);
  // What may be read without an account does not change.
  if (!authn || credentials.empty()
      || c.request.caller.who == access::anybody())
    return {};
  auto known = authn->recognise(credentials, c.request.peer_ip);
  if (!known || !*known)
    return [] { return false; };
  return [authn, shown = std::move(**known),
          name = resource_name(naming_type, key)] {
    access::caller now;
    if (authn->still_counts(shown))
      now.who = authn->who_now(shown);
    return now.may(access::action::read, name);
  };
}

/// A poll that names a UDP port is told of changes until the next one. `told`
/// is the view that this poll is answered with.
void push_from_now_on(context& c, const key_view& key,
                      std::string_view clusters,
                      const naming::service_view* told) {
  const auto& request = c.request;
  const auto port = trim(request.params().get("udpPort"));
  auto* const pushes = parts_of(c).pushes;
  if (port.empty() || !pushes)
    return;
  auto agent = request.header("User-Agent");
  if (trim(agent).empty())
    agent = request.header("Client-Version");
  const auto target = udp::push_target(request, port);
  if (target && udp::takes_pushes(agent))
    pushes->subscribe(to_key(key), std::string{clusters}, *target,
                      told ? told->version : 0, right_to_read(c, key));
}

/// Whether the instance that beats has an interval in its metadata.
bool has_own_interval(context& c, naming_names how, std::string_view ip,
                      std::uint16_t port) {
  const auto key = read_service_view(c, how);
  const auto view = key ? view_of(c, *key) : nullptr;
  return view
         && std::ranges::any_of(hosts_at(view->hosts, ip, port),
                                [](const auto& host) {
                                  return host->registered->metadata.contains(
                                      "preserved.heart.beat.interval");
                                });
}

response beat_reply(context& c, naming_names how, std::string_view ip,
                    std::uint16_t port, api::beat_answer answer) {
  const auto switches = switches_now(c);
  if (switches.beat_interval != heartbeat{}.interval
      && !has_own_interval(c, how, ip, port))
    answer.interval = switches.beat_interval;
  std::string body;
  json_out(body)
      .object()
      .member("clientBeatInterval", answer.interval.count())
      .member("code", answer.known ? 10200 : 20404)
      .member("lightBeatEnabled", switches.light_beats)
      .end();
  return json_reply(std::move(body));
}

/// The instance that a full beat carries; nothing for a light one. Broken JSON
/// is answered as Java answers it, 500 in the framework's form.
or_error<std::optional<naming::instance>> read_full_beat(const context& c) {
  const auto& request = c.request;
  const auto text = trim(request.params().get("beat"));
  if (text.empty())
    return std::nullopt;
  const auto broken = [](std::string why) {
    return refuse({500, wire_code::server_error,
                   "Server failed, caused: beat: " + std::move(why) + ';',
                   api_error::form::spring});
  };
  const auto value = common::parse_json(text, client_json);
  if (!value)
    return broken(value.error().message);
  if (!(*value)->is(common::json_kind::object))
    return broken("not a JSON object");
  auto instance = parse_instance(**value);
  if (!instance)
    return broken(instance.error().message);
  instance->ephemeral = true;
  instance->healthy = true;
  instance->custom_id = {};
  checked_names names;
  names.cluster = instance->cluster;
  names.ip = instance->ip;
  if (auto fault = check_names(names, parts_of(c).rules))
    return refuse(illegal_name(std::move(*fault)));
  return std::optional{std::move(*instance)};
}

awaitable<response> do_beat(context& c, naming_names how) {
  const auto& request = c.request;
  const auto of = family_of(how);
  auto key = read_service_key(c, how);
  if (!key)
    co_return error_reply(of, request, key.error());
  auto full = read_full_beat(c);
  if (!full)
    co_return error_reply(of, request, full.error());
  // A light beat without an address is one of an unknown instance.
  std::string ip{full->has_value() ? std::string_view{(*full)->ip}
                                   : trim(request.params().get("ip"))};
  const auto port =
      full->has_value()
          ? (*full)->port
          : parse_number<std::uint16_t>(trim(request.params().get("port")))
                .value_or(0);
  if (ip.empty())
    co_return beat_reply(c, how, ip, port, {});
  // It may go on, but not begin.
  auto fault = full->has_value() ? check_instance(**full) : std::nullopt;
  if (fault)
    full->reset();
  const auto answer =
      co_await beat(c, std::move(*key), ip, port, std::move(*full));
  if (!answer)
    co_return error_reply(of, request, answer.error());
  if (fault && !answer->known)
    co_return error_reply(of, request,
                          {400, wire_code::instance_error, std::move(*fault)});
  co_return beat_reply(c, how, ip, port, *answer);
}

} // namespace

awaitable<response> instance_register_v1(context& c) {
  const auto done = co_await do_register(c, naming_names::v1);
  co_return ok_or_error(c, naming_names::v1, done);
}

awaitable<response> instance_register_v2(context& c) {
  const auto done = co_await do_register(c, naming_names::v2);
  co_return ok_or_error(c, naming_names::v2, done);
}

awaitable<response> instance_register_v3(context& c) {
  constexpr auto how = naming_names::v3;
  if (!truth(c.request.params().get("heartBeat"))) {
    const auto done = co_await do_register(c, how);
    co_return ok_or_error(c, how, done);
  }
  c.request.change_details.add(common::heartbeat_detail);
  auto key = read_service_key(c, how);
  if (!key)
    co_return error_reply(family::envelope, c.request, key.error());
  const auto place = read_place(c.request, how);
  if (!place)
    co_return error_reply(family::envelope, c.request, place.error());
  const auto answer =
      co_await beat(c, std::move(*key), place->ip, place->port, std::nullopt);
  if (!answer)
    co_return error_reply(family::envelope, c.request, answer.error());
  co_return answer->known ? envelope(ok_json)
                          : soft_error(wire_code::instance_not_found);
}

awaitable<response> instance_remove_v1(context& c) {
  const auto done = co_await do_remove(c, naming_names::v1);
  co_return ok_or_error(c, naming_names::v1, done);
}

awaitable<response> instance_remove_v2(context& c) {
  const auto done = co_await do_remove(c, naming_names::v2);
  co_return ok_or_error(c, naming_names::v2, done);
}

awaitable<response> instance_remove_v3(context& c) {
  const auto done = co_await do_remove(c, naming_names::v3);
  co_return ok_or_error(c, naming_names::v3, done);
}

awaitable<response> instance_get_v1(context& c) {
  auto body = do_get(c, naming_names::v1, "service");
  co_return body ? json_reply(std::move(*body))
                 : error_reply(family::naming_v1, c.request, body.error());
}

awaitable<response> instance_get_v2(context& c) {
  const auto body = do_get(c, naming_names::v2_argument, "serviceName");
  co_return body ? envelope(*body)
                 : error_reply(family::envelope, c.request, body.error());
}

awaitable<response> instance_list_v1(context& c) {
  const auto key = read_service_view(c, naming_names::v1);
  if (!key)
    co_return error_reply(family::naming_v1, c.request, key.error());
  const auto wanted = selection_of(c.request.params(), "clusters");
  const auto view = view_of(c, *key);
  push_from_now_on(c, *key, wanted.clusters, view.get());
  const bool is_usual = view && wanted.clusters.empty() && !wanted.healthy_only;
  const auto render_list = [&] {
    if (is_usual)
      return cached_list(*view, list_stamp(c, view.get()));
    return json_reply(list_json(c, *key, view.get(), wanted, list_form_v1));
  };
  if (common::is_large_service(view.get())
      && !(is_usual && view->rendered.find(slot::http_list)))
    co_return co_await render_in_worker(c.request, family::naming_v1,
                                        render_list);
  co_return render_list();
}

awaitable<response> instance_list_v2(context& c) {
  const auto key = read_service_view(c, naming_names::v2_argument);
  if (!key)
    co_return error_reply(family::envelope, c.request, key.error());
  const auto wanted = selection_of(c.request.params(), "clusterName");
  const auto view = view_of(c, *key);
  push_from_now_on(c, *key, wanted.clusters, view.get());
  const auto render_list = [&] {
    return envelope(list_json(c, *key, view.get(), wanted, v2_list));
  };
  if (common::is_large_service(view.get()))
    co_return co_await render_in_worker(c.request, family::envelope,
                                        render_list);
  co_return render_list();
}

awaitable<response> instance_list_v3(context& c) {
  const auto key = read_service_view(c, naming_names::v3);
  if (!key)
    co_return error_reply(family::envelope, c.request, key.error());
  const auto view = view_of(c, *key);
  const auto render_list = [&] {
    std::string body;
    json_out out(body);
    out.array();
    if (view) {
      const auto wanted = selection_of(c.request.params(), "clusterName");
      const auto chosen = naming::select_with_remote(*view, wanted);
      for (const auto& host : chosen.hosts)
        write_instance(out, *host->shown, grouped_name(key->group, key->name),
                       chosen.protect);
    }
    out.end();
    return envelope(body);
  };
  if (common::is_large_service(view.get()))
    co_return co_await render_in_worker(c.request, family::envelope,
                                        render_list);
  co_return render_list();
}

awaitable<response> instance_beat_v1(context& c) {
  co_return co_await do_beat(c, naming_names::v1);
}

awaitable<response> instance_beat_v2(context& c) {
  co_return co_await do_beat(c, naming_names::v2_grouped);
}

api_error belongs_to_other_api(const naming::hosted_instance& host) {
  if (host.is_synced())
    return {400, wire_code::instance_error,
            "the instance is synced from " + host.client_id
                + "; change it there, or disable it here"};
  return {400, wire_code::instance_error,
          "the instance is registered through Consul's API (node/service id: "
              + host.client_id
              + "); deregister it or change its health there, or disable it "
                "here"};
}

awaitable<response> instance_register_admin(context& c) {
  const auto done = co_await do_register(c, naming_names::v3);
  co_return ok_or_error(c, naming_names::v3, done);
}

awaitable<response> instance_remove_admin(context& c) {
  const auto done = co_await remove_by_operator(c);
  co_return ok_or_error(c, naming_names::v3, done);
}

awaitable<response> instance_get_admin(context& c) {
  const auto body = do_get(c, naming_names::v3, {});
  co_return body ? envelope(*body)
                 : error_reply(family::envelope, c.request, body.error());
}

} // namespace muster::nacos
