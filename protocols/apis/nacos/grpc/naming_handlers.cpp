#include <algorithm>

#include <expected>
#include <functional>
#include <string_view>
#include <tuple>

#include "actors/api/tallies.hpp"
#include "actors/core/naming/publication.hpp"
#include "protocols/frontend/store/instance_calls.hpp"
#include "protocols/frontend/store/large_service.hpp"
#include "protocols/frontend/store/naming_command.hpp"
#include "protocols/frontend/store/rollout_readers.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/async/render_slots.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/apis/nacos/codec/instance_json.hpp"
#include "protocols/apis/nacos/codec/json_fields.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/grpc/handlers.hpp"
#include "protocols/apis/nacos/grpc/instance_request.hpp"
#include "protocols/apis/nacos/grpc/node_calls.hpp"
#include "protocols/apis/nacos/grpc/service_body.hpp"

namespace muster::nacos::remote {

namespace {

constexpr std::string_view register_word = "registerInstance";
constexpr std::string_view deregister_word = "deregisterInstance";
constexpr std::string_view batch_word = "batchRegisterInstance";

std::string type_member(std::string_view type) {
  std::string out;
  common::json_out(out).member("type", type);
  return out;
}

reply unsupported(const request& r, std::string_view type) {
  return bad(r, code::invalid,
             "Unsupported request type "
               + std::string{type.empty() ? "null" : type});
}

/// What Java says to an instance of the other kind.
reply other_kind(const request& r, const service_key& key, bool ephemeral) {
  const std::string wanted = ephemeral ? "ephemeral" : "persistent";
  const std::string present = ephemeral ? "persistent" : "ephemeral";
  return bad(r, code::invalid,
             "errCode: 400, errMsg: Current service " + grouped_name(key)
               + " is " + present + " service, can't register " + wanted
               + " instance. ");
}

reply not_registered(const request& r, const error& e, const service_key& key,
                     bool ephemeral) {
  return e.code == errc::failed_precondition ? other_kind(r, key, ephemeral)
                                             : bad(r, e);
}

/// Java's text for connections that cannot have ephemeral instances.
reply wrong_module(const request& r) {
  return bad(r, code::wrong_client,
             "Client [" + r.from.info().connection_id
               + "] is not a connection of module naming");
}

/// Whether a connection published it that has ended with its node's process, so
/// that it is only kept until the client is back.
bool waits_for_client(const request& r, const naming::hosted_instance& host) {
  if (!host.from || naming::lives_by_beats(host.client_id))
    return false;
  if (r.node.facts().standalone)
    return true;
  const auto& owner = host.from->owner;
  const auto members = r.node.members();
  const auto* node = members->find(owner.node);
  return !node || node->state == api::member_state::down
         || (node->boot != 0 && node->boot != owner.boot);
}

/// Whether this address is kept for a client that is not back: this one may be
/// it, and has not published it again. It is its own once it does.
bool is_kept_for(const request& r, const service_key& key,
                 const naming::instance& named) {
  const auto slot = r.node.services().find(key.view());
  if (!slot || !r.from.is_naming())
    return false;
  const auto place_of = [](const naming::instance& i) {
    return std::tuple(std::string_view(i.cluster), std::string_view(i.ip),
                      i.port);
  };
  const auto view = slot->view();
  const auto listed = std::ranges::equal_range(
    view->hosts, place_of(named), {},
    [&](const auto& host) { return place_of(*host->registered); });
  return std::ranges::any_of(
    listed, [&](const auto& host) { return waits_for_client(r, *host); });
}

awaitable<reply> publish(request& r, const service_key& key,
                         api::client_publish& message, std::string_view type) {
  if (!r.from.is_naming())
    co_return wrong_module(r);
  const auto done = co_await ask_client(r, std::move(message));
  if (!done)
    co_return not_registered(r, done.error(), key, true);
  co_return good(r, type_member(type));
}

} // namespace

std::optional<reply> check_health(request& r) {
  return good(r);
}

awaitable<reply> change_instance(request& r) {
  json_fields in(r.body);
  const auto names = read_service(r, in, needs_service::yes);
  if (!names)
    co_return names.error();
  const auto type = in.text_or("type");
  if (type == deregister_word) {
    // Takes away what this connection published there, whatever address is
    // named; nothing is fine.
    const auto* object = in.object("instance");
    if (!in.good())
      co_return malformed();
    if (object) {
      auto named = read_instance(r, *object, *names, true);
      if (!named && !parse_instance(*object))
        co_return malformed();
      if (named && is_kept_for(r, *names, **named)) {
        api::client_publish claim{r.meta, *names, {std::move(*named)}};
        (void)co_await ask_client(r, std::move(claim));
      }
    }
    api::tallies().sdk_deregistrations.add();
    frontend::note_farewell(r.from.info().connection_id);
    api::client_retract message{r.meta, *names};
    const auto done = co_await ask_client(r, std::move(message));
    co_return done ? good(r, type_member(type)) : bad(r, done.error());
  }
  if (type != register_word)
    co_return unsupported(r, type);
  api::tallies().sdk_registrations.add();
  const auto* object = in.object("instance");
  if (!object)
    co_return in.good() ? bad(r, code::invalid, "Instance can not be null.")
                        : malformed();
  auto instance = read_instance(r, *object, *names, true);
  if (!instance)
    co_return instance.error();
  api::client_publish message{r.meta, *names, {std::move(*instance)}};
  co_return co_await publish(r, *names, message, type);
}

awaitable<reply> register_batch(request& r) {
  json_fields in(r.body);
  const auto names = read_service(r, in, needs_service::yes);
  if (!names)
    co_return names.error();
  const auto type = in.text_or("type");
  const auto* elements = in.array("instances");
  if (!in.good())
    co_return malformed();
  if (type != batch_word)
    co_return unsupported(r, type);
  api::client_publish message{r.meta, *names, {}};
  const auto sent = elements ? elements->items()
                             : std::span<const common::json_value>{};
  for (const auto& each : sent) {
    if (!each.is(common::json_kind::object))
      co_return malformed();
    auto instance = read_instance(r, each, *names, true);
    if (!instance)
      co_return instance.error();
    message.instances.push_back(std::move(*instance));
  }
  co_return co_await publish(r, *names, message, type);
}

awaitable<reply> change_persistent_instance(request& r) {
  json_fields in(r.body);
  const auto names = read_service(r, in, needs_service::yes);
  if (!names)
    co_return names.error();
  const auto type = in.text_or("type");
  const auto put = type == register_word;
  if (!put && type != deregister_word)
    co_return unsupported(r, type);
  auto& counted = api::tallies();
  (put ? counted.sdk_registrations : counted.sdk_deregistrations).add();
  const auto* object = in.object("instance");
  if (!object)
    co_return in.good() ? bad(r, code::invalid, "Instance can not be null.")
                        : malformed();
  const auto instance = read_instance(r, *object, *names, false);
  if (!instance)
    co_return instance.error();
  if (put) {
    const auto done =
        co_await common::register_instance(asker_of(r), *names, {}, **instance);
    if (done)
      co_return good(r, type_member(type));
    co_return not_registered(r, done.error(), *names, false);
  }
  const common::instance_at where{(*instance)->ip, (*instance)->port, false};
  const auto is_local =
      common::check_not_remote(r.node, names->view(), where.ip, where.port);
  const auto done =
      co_await common::remove_instance(asker_of(r), *names, {}, where);
  if (done && !is_local)
    co_return bad(r, is_local.error());
  if (done)
    co_return good(r, type_member(type));
  co_return not_registered(r, done.error(), *names, false);
}

// -- reading --------------------------------------------------------------------

namespace {

/// An answer that carries `serviceInfo`; `before` are members in front of it.
/// The hosts are shared with the view, not copied.
reply with_info(const request& r, std::string_view before,
                const naming::service_view* view, const service_key& key,
                std::string_view clusters, bool healthy_only) {
  reply out{.type = r.type.answer, .after = R"(,"success":true})"};
  constexpr std::size_t head_bytes = 112; // saves growing it twice
  out.body.reserve(head_bytes);
  out.body = R"({"resultCode":200,"errorCode":0,)";
  out.body.append(before).append(R"("serviceInfo":)");
  const auto stamp = r.from.stamp_of(view);
  if (view) {
    append_service_head(out.body, stamp);
    out.shared = service_body(*view, clusters, healthy_only);
    return out;
  }
  std::string none;
  common::json_out json(none);
  write_empty_service_info(json, key.view(), clusters, stamp,
                           {.grouped_name = false});
  out.shared = std::make_shared<const std::string>(std::move(none));
  return out;
}

/// Whether `with_info` would have to render a long list.
bool renders_many_hosts(const naming::service_view* view,
                        std::string_view clusters, bool healthy_only) {
  return common::is_large_service(view)
         && (!clusters.empty() || healthy_only
             || !view->rendered.find(common::service_slot::grpc_list));
}

awaitable<reply> with_large_info(const request& r, std::string_view before,
                                 const naming::service_view* view,
                                 const service_key& key,
                                 std::string_view clusters, bool healthy_only) {
  reply out;
  std::function<void()> render_info = [&] {
    out = with_info(r, before, view, key, clusters, healthy_only);
  };
  const auto ran = co_await common::offload(std::move(render_info));
  if (!ran)
    co_return bad(r, ran.error());
  co_return out;
}

naming::service_view_ptr view_of(const request& r, const service_key& key) {
  const auto slot = r.node.services().find(key.view());
  return slot ? slot->view() : nullptr;
}

} // namespace

std::optional<reply> query_service(request& r) {
  json_fields in(r.body);
  const auto clusters = in.text_or("cluster");
  const auto healthy_only = in.flag("healthyOnly", false);
  const auto names = read_service(r, in, needs_service::no, clusters);
  if (!names)
    return names.error();
  const auto view = view_of(r, *names);
  if (renders_many_hosts(view.get(), clusters, healthy_only))
    return std::nullopt;
  return with_info(r, {}, view.get(), *names, clusters, healthy_only);
}

awaitable<reply> query_large_service(request& r) {
  json_fields in(r.body);
  const auto clusters = in.text_or("cluster");
  const auto healthy_only = in.flag("healthyOnly", false);
  const auto names = read_service(r, in, needs_service::no, clusters);
  if (!names)
    co_return names.error();
  const auto view = view_of(r, *names);
  const std::string_view before;
  co_return co_await with_large_info(r, before, view.get(), *names, clusters,
                                     healthy_only);
}

awaitable<reply> subscribe_service(request& r) {
  json_fields in(r.body);
  const auto clusters = in.text_or("clusters");
  const auto subscribe = in.flag("subscribe", false);
  const auto names = read_service(r, in, needs_service::yes, clusters);
  if (!names)
    co_return names.error();
  constexpr std::string_view before = R"("message":"success",)";
  if (!r.from.is_naming())
    co_return wrong_module(r);
  if (!subscribe) {
    api::client_unsubscribe message{r.meta, *names};
    const auto done = co_await ask_client(r, std::move(message));
    if (!done)
      co_return bad(r, done.error());
    const auto view = view_of(r, *names);
    if (renders_many_hosts(view.get(), clusters, false))
      co_return co_await with_large_info(r, before, view.get(), *names,
                                         clusters, false);
    co_return with_info(r, before, view.get(), *names, clusters, false);
  }
  api::client_subscribe message{r.meta, *names, std::string{clusters}};
  const auto view = co_await ask_client(r, std::move(message));
  if (!view)
    co_return bad(r, view.error());
  if (renders_many_hosts(view->get(), clusters, false))
    co_return co_await with_large_info(r, before, view->get(), *names, clusters,
                                       false);
  co_return with_info(r, before, view->get(), *names, clusters, false);
}

namespace {

using slot_list = std::vector<std::shared_ptr<api::service_slot>>;

std::string names_page(const slot_list& all, std::int64_t page,
                       std::int64_t size) {
  std::string out;
  common::json_out json(out);
  json.member("count", all.size());
  json.key("serviceNames").array();
  const auto count = static_cast<std::int64_t>(all.size());
  // Beyond the end, however far: nothing.
  const auto skipped = size > 0 ? std::max<std::int64_t>(page, 1) - 1 : count;
  const auto first = skipped <= count / std::max<std::int64_t>(size, 1)
                       ? std::min(count, skipped * size)
                       : count;
  const auto last = first + std::min(count - first, size);
  for (auto i = first; i < last; ++i)
    json.value(all[static_cast<std::size_t>(i)]->key().service);
  json.end();
  return out;
}

} // namespace

awaitable<reply> list_service_names(request& r) {
  json_fields in(r.body);
  const auto names = read_service(r, in, needs_service::no);
  const auto page = in.number("pageNo", 1);
  const auto size = in.number("pageSize", 10);
  if (!names)
    co_return names.error();
  if (!in.good())
    co_return malformed();
  if (size < 0)
    co_return bad(r, code::invalid, "pageSize must not be negative");
  // The selector picks by labels of services, which nothing sets in this line
  // of Nacos: all that is listed fits.
  api::list_services wanted{r.meta, names->space, names->group};
  const auto listed = co_await ask(r.node.namespaces(), std::move(wanted));
  if (!listed)
    co_return bad(r, listed.error());
  co_return good(r, names_page(listed->services, page, size));
}

} // namespace muster::nacos::remote
