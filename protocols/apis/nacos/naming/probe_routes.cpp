#include "protocols/apis/nacos/naming/probe_routes.hpp"

#include <span>

#include "protocols/apis/nacos/codec/health_checker.hpp"
#include "protocols/apis/nacos/codec/limit_points.hpp"
#include "protocols/apis/nacos/http/resources.hpp"
#include "protocols/apis/nacos/http/route_builders.hpp"
#include "protocols/apis/nacos/http/routes.hpp"
#include "protocols/apis/nacos/http/watchers.hpp"
#include "protocols/apis/nacos/naming/check_runner.hpp"
#include "protocols/apis/nacos/naming/handlers.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/frontend/store/questions.hpp"

namespace muster::nacos {

namespace {

using common::json_out;

/// Indexed by `check_kind`.
constexpr std::array kind_names{"TCP", "HTTP", "MYSQL", "NONE"};

struct probe_parts final : common::product_dependencies {
  std::shared_ptr<const http_parts> nacos;
  std::shared_ptr<instance_checks> known;
};

const char* name_of(naming::check_kind kind) {
  return kind_names.at(static_cast<std::size_t>(kind));
}

/// Formats a probe result, both for clients and for other members.
std::string note_json(const instance_checks::last_probe& last) {
  if (!last)
    return "null";
  std::string body;
  json_out out(body);
  out.object()
      .member("time", to_unix_ms(last->when))
      .member("type", name_of(last->kind))
      .member("port", last->port)
      .member("passed", last->what == naming::probe_result::passed)
      .member("cause", last->why.word)
      .member("number", last->why.number);
  if (const std::span observers{last->observers}; !observers.empty())
    out.member("probedBy", observers.front())
        .key("confirmedBy")
        .values(observers.subspan(1));
  out.end();
  return body;
}

/// Returns 0 if `note` is not a probe result.
std::int64_t time_in(std::string_view note) {
  const auto json = common::parse_json(note);
  const auto* time = json ? (*json)->find("time") : nullptr;
  return time ? parse_number<std::int64_t>(time->text()).value_or(0) : 0;
}

std::string question_of(const naming::instance_address& at) {
  const auto& key = at.service;
  std::string body;
  json_out out(body);
  out.array().value(key.space).value(key.group).value(key.service);
  out.value(at.ip).value(at.port).end();
  return common::question_about(probes_topic, body);
}

naming::check_kind checker_of(const context& c,
                              const naming::service_view& view,
                              const naming::hosted_instance& host) {
  const auto checker =
      parse_checker(shown_cluster(c, view, host.shown->cluster).health_checker);
  return checker && host.is_own() && !host.shown->ephemeral
             ? checker->kind
             : naming::check_kind::none;
}

/// Two members have a result while a target changes owner; the newer one wins.
std::string probe_json(naming::check_kind checker, std::string last,
                       const api::front_end_answers& others) {
  for (const auto& each : others.answers)
    if (time_in(each) > time_in(last))
      last = each;
  std::string body;
  json_out out(body);
  out.object().member("checker", name_of(checker)).member_raw("last", last);
  out.key("silentMembers").values(others.silent).end();
  return body;
}

handled_json find_probe(context& c, instance_checks& known) {
  const auto key = read_service_key(c, naming_names::v3);
  MUSTER_CO_TRY(key);
  const auto place = read_place(c.request, naming_names::v3);
  MUSTER_CO_TRY(place);
  const auto view = view_of(c, key->view());
  const auto host =
      find_host(view.get(), *key, place->ip, place->port, place->cluster);
  MUSTER_CO_TRY(host);
  auto probe = co_await describe_probe(c, known, *view, **host);
  MUSTER_CO_TRY(probe);
  co_return std::move(*probe);
}

handled_json instance_probe(context& c) {
  const auto& parts = c.dependencies<probe_parts>();
  // The code that parses Nacos names expects the Nacos dependencies.
  auto as_nacos = c;
  as_nacos.parts = parts.nacos.get();
  co_return co_await find_probe(as_nacos, *parts.known);
}

constexpr common::route rows[] = {
    on_get("/v3/admin/ns/instance/probe", ns_admin.read, &serve<instance_probe>,
           points::instance_query),
    on_get("/v3/console/ns/instance/probe", ns_console.read,
           &serve<instance_probe>, points::instance_query)};

} // namespace

awaitable<result<std::string>>
describe_probe(context& c, instance_checks& known,
               const naming::service_view& view,
               const naming::hosted_instance& host) {
  const auto checker = checker_of(c, view, host);
  if (checker == naming::check_kind::none)
    co_return probe_json(checker, "null", {});
  const naming::instance_address at{view.key, std::string(host.shown->ip),
                                    host.shown->port};
  const auto others =
      co_await common::ask_members(c.node, c.request.meta, question_of(at));
  MUSTER_CO_TRY(others);
  const auto own = co_await known.find_last_probe(at);
  co_return probe_json(checker, note_json(own), *others);
}

api::question_handler
probe_query_handler(std::shared_ptr<instance_checks> known) {
  return [from = std::move(known)](
             const std::string& question,
             const std::function<void(result<std::string>)>& say) {
    const auto json = common::parse_json(question);
    if (!json || (*json)->items().size() < 5)
      return say(fail(errc::unimplemented,
                      "cannot parse the request of a member; check that all "
                      "members run the same version"));
    const auto word = [&json](std::size_t at) {
      return std::string{(*json)->items()[at].text()};
    };
    const auto port = parse_number<std::uint16_t>(word(4)).value_or(0);
    from->find_last_probe({{word(0), word(1), word(2)}, word(3), port},
                          [say](const instance_checks::last_probe& last) {
                            say(note_json(last));
                          });
  };
}

common::product probes_product(std::shared_ptr<const http_parts> deps,
                               std::shared_ptr<instance_checks> known,
                               std::string context_path) {
  auto own = std::make_shared<probe_parts>();
  own->nacos = std::move(deps);
  own->known = std::move(known);
  auto out = product_beside(rows, std::move(own), std::move(context_path));
  out.name_resources = &resources_of;
  return out;
}

} // namespace muster::nacos
