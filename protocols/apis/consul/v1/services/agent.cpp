// The services and checks of the agent that represents the caller's host.
#include <algorithm>

#include "actors/core/base/hex.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/catalog/check_notes.hpp"
#include "actors/core/catalog/names.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "protocols/apis/consul/v1/cluster/servers.hpp"
#include "protocols/apis/consul/v1/services/agent_state.hpp"
#include "protocols/apis/consul/v1/services/definitions.hpp"
#include "protocols/apis/consul/v1/services/filters.hpp"
#include "protocols/apis/consul/v1/services/ownership.hpp"
#include "protocols/apis/consul/v1/services/records.hpp"
#include "protocols/apis/consul/v1/services/views.hpp"

namespace muster::consul::v1 {

namespace {
namespace agent_service_api {

using status = pb::CheckRecord::Status;

[[noreturn]] void unknown(const call& c, const std::string& what) {
  refuse(404, "Unknown " + what + " ID " + quote(c.name) + ". Ensure that the "
                  + what + " ID is passed, not the " + what + " name.");
}

catalog::service_ptr service_to_change(const call& c) {
  auto one = find_agent_service(c, c.name);
  if (!one)
    unknown(c, "service");
  c.require(action::write, kind::service, one->name());
  return one;
}

catalog::check_ptr check_to_change(const call& c) {
  auto one = find_agent_check(c, c.name);
  if (!one)
    unknown(c, "check");
  authorize_check_write(c, *one);
  return one;
}

pb::HostRecord host_of(const call& c, const pb::HostedServiceRecord& one) {
  return *c.stored->find_host(one.host())->record;
}

// -- changes ------------------------------------------------------------------

reply put_service(call& c) {
  auto what = on_agent(agent_host(c));
  const auto given_from = what.checks_size();
  const auto port = read_service_definition(c, what);
  const auto replaces = c.query.find("replace-existing-checks");
  what.set_replaces_checks(replaces
                           && (replaces->empty() || replaces == "true"));
  for (auto& each : *what.mutable_services()) {
    each.set_host(what.host().name());
    authorize_service_write(c, each);
  }
  for (auto at = given_from; at < what.checks_size(); ++at) {
    what.mutable_checks(at)->set_host(what.host().name());
    authorize_check_write(c, what.checks(at));
  }
  return register_all(c, std::move(what), text_reply(), complete_registration,
                      port);
}

reply erase_service(call& c) {
  const auto one = service_to_change(c);
  pb::CatalogChange change;
  deregister_with_sidecars(*c.stored, *one, *change.mutable_batch());
  return after(std::move(change), text_reply());
}

reply add_check(call& c, const pb::HostRecord& host, pb::CheckRecord check) {
  check.set_host(host.name());
  authorize_check_write(c, check);
  auto what = on_agent(host);
  *what.add_checks() = std::move(check);
  return register_all(c, std::move(what), text_reply(), complete_registration);
}

reply remove_check(const std::string& host, const std::string& id) {
  pb::CatalogChange change;
  change.mutable_deregistration()->set_host(host);
  change.mutable_deregistration()->set_check_id(id);
  return after(std::move(change), text_reply());
}

reply put_check(call& c) {
  auto check = read_check_definition(c);
  if (check.service_id().empty())
    return add_check(c, agent_host(c), std::move(check));
  const auto about = find_agent_service(c, check.service_id());
  if (!about)
    refuse(404, "ServiceID " + quote(check.service_id()) + " does not exist");
  return add_check(c, host_of(c, *about), std::move(check));
}

reply erase_check(call& c) {
  const auto one = check_to_change(c);
  return remove_check(one->host(), one->id());
}

reply renew(call& c, status now, std::string output) {
  const auto one = check_to_change(c);
  if (one->probe().ttl_ms() == 0)
    refuse(500, "CheckID " + quote(c.name) + " does not have associated TTL");
  if (const auto most = one->probe().output_bytes_max(); output.size() > most)
    output = to_utf8(output.substr(0, most)) + " ... (captured "
             + std::to_string(most) + " of " + std::to_string(output.size())
             + " bytes)";
  std::shared_ptr<pb::CheckUpdate> unchanged;
  if (now == one->status() && output == catalog::latest_output(*c.stored, *one)
      && (output == one->output()
          || c.at.check_update_interval > milliseconds{0})) {
    unchanged = std::make_shared<pb::CheckUpdate>();
    unchanged->set_host(one->host());
    unchanged->set_id(one->id());
    unchanged->set_status(now);
    unchanged->set_output(output);
  }
  const auto then = [](call& next, const outcome& done) {
    if (done.code != errc::ok)
      refuse(500, done.message);
    if (!done.existed)
      unknown(next, "check");
    return text_reply();
  };
  return {.effect = heartbeat_change(c, *one, now, std::move(output)),
          .then = then,
          .unchanged_heartbeat = std::move(unchanged)};
}

template <status Now>
reply mark(call& c) {
  return renew(c, Now, std::string(c.get("note")));
}

reply update(call& c) {
  static constexpr field fields[] = {{"Status"}, {"Output"}};
  const auto given = read_body(c, fields);
  const auto now = read_status(string_at(given, "Status"));
  if (!now)
    refuse(400, "Invalid check status: '" + string_at(given, "Status") + "'");
  return renew(c, *now, string_at(given, "Output"));
}

bool wants_maintenance(const call& c) {
  if (!c.has("enable"))
    refuse(400, "Missing value for enable");
  const auto wanted = filter::read_boolean(c.get("enable"));
  if (!wanted)
    refuse(400, "Invalid value for enable: " + quote(c.get("enable")));
  return *wanted;
}

/// If `service` is empty, this applies to the whole host.
reply maintain(call& c, bool is_on, const pb::HostRecord& host,
               const std::string& service) {
  const std::string what = service.empty() ? "Node" : "Service";
  pb::CheckRecord check;
  check.set_id(service.empty() ? "_node_maintenance"
                               : "_service_maintenance:" + service);
  if (!is_on)
    return remove_check(host.name(), check.id());
  const auto on = c.stored->find_host(host.name());
  // Another check with this ID must not keep the host in service.
  if (const auto known = on ? on->checks.get(check.id()) : nullptr;
      known && known->type() == catalog::maintenance)
    return text_reply();
  check.set_by_agent(true);
  check.set_name(what + " Maintenance Mode");
  check.set_type(std::string(catalog::maintenance));
  check.set_service_id(service);
  check.set_notes(std::string(c.get("reason")));
  if (check.notes().empty())
    check.set_notes(
        "Maintenance mode is enabled for this " + groups::lower(what)
        + ", but no reason was provided. This is a default message.");
  return add_check(c, host, std::move(check));
}

reply maintain_service(call& c) {
  c.named("Missing service ID");
  const bool is_on = wants_maintenance(c);
  const auto one = service_to_change(c);
  return maintain(c, is_on, host_of(c, *one), one->id());
}

reply maintain_node(call& c) {
  const bool is_on = wants_maintenance(c);
  const auto host = agent_host(c);
  c.require(action::write, kind::node, host.name());
  return maintain(c, is_on, host, {});
}

// -- reads -------------------------------------------------------------------

reply services(call& c) {
  const auto fits = service_filter(c);
  return json_reply(written([&](json_out& out) {
    out.object();
    for (const auto& each : agent_services(c))
      if (c.shows(kind::service, each->name()) && fits(*each)) {
        begin_agent_service(out.key(each->id()), *each, c.at.datacenter);
        out.end();
      }
    out.end();
  }));
}

reply checks(call& c) {
  const auto fits = check_filter(c);
  return json_reply(written([&](json_out& out) {
    out.object();
    pb::CheckRecord buffer;
    for (const auto& each : agent_checks(c)) {
      if (!shows_check(c, *each))
        continue;
      if (const auto& view = agent_view(*c.stored, *each, buffer); fits(view))
        write_check(out.key(each->id()), view, false);
    }
    out.end();
  }));
}

reply service(call& c) {
  const auto one = find_agent_service(c, c.name);
  if (!one)
    refuse(404, "unknown service ID: " + std::string(c.name));
  c.require(action::read, kind::service, one->name());
  auto said =
      json_reply({}).of(*c.stored, groups::index_of_service(one->name()));
  json_out out(said.body);
  begin_agent_service(out, *one, c.at.datacenter);
  const auto hash = to_hex(sha256(said.body).substr(0, 8));
  out.member("ContentHash", hash).end();
  said.headers.emplace_back("X-Consul-ContentHash", hash);
  said.ends_wait =
      c.get("hash") == hash ? wait_end::not_yet : wait_end::at_once;
  return said;
}

/// The health of one or more instances. A greater value is worse.
enum class health : std::uint8_t { passing, warning, critical, maintenance };
constexpr std::array<std::pair<std::string_view, unsigned>, 4> health_words{
    {{"passing", 200},
     {"warning", 429},
     {"critical", 503},
     {"maintenance", 503}}};

/// Formats a check as the Go client does, with an empty definition.
json::object show_for_health(const pb::CheckRecord& one) {
  static const auto no_definition = parse_object(
      R"({"Interval":"0s","Timeout":"0s","DeregisterCriticalServiceAfter":"0s",)"
      R"("HTTP":"","Header":null,"Method":"","Body":"","TLSServerName":"",)"
      R"("TLSSkipVerify":false,"TCP":"","TCPUseTLS":false,"UDP":"","GRPC":"",)"
      R"("OSService":"","GRPCUseTLS":false})");
  auto out =
      parse_object(written([&](json_out& to) { write_check(to, one, false); }));
  out.erase("Interval");
  out.erase("Timeout");
  out["Type"] = "";
  out["Definition"] = no_definition;
  if (one.service_tags().empty())
    out["ServiceTags"] = nullptr;
  return out;
}

health write_own_health(const call& c, json_out& out,
                        const catalog::service_ptr& one) {
  auto worst = health::passing;
  begin_agent_service(out.object().key("Service"), *one, c.at.datacenter);
  out.end().key("Checks").array();
  pb::CheckRecord buffer;
  const auto instance = c.stored->find_host(one->host())->instance_of(one);
  for (const auto* each : catalog::checks_of(instance)) {
    if (!each->by_agent())
      continue;
    out.raw(
        json::serialize(show_for_health(agent_view(*c.stored, *each, buffer))));
    if (each->type() == catalog::maintenance)
      worst = health::maintenance;
    else if (each->status() != pb::CheckRecord::PASSING)
      worst = std::max(worst, each->status() == pb::CheckRecord::WARNING
                                  ? health::warning
                                  : health::critical);
  }
  out.end()
      .member("AggregatedStatus",
              health_words.at(std::to_underlying(worst)).first)
      .end();
  return worst;
}

reply health_reply(const call& c, std::string body,
                   std::pair<std::string_view, unsigned> verdict) {
  auto out = json_reply(std::move(body), verdict.second);
  if (c.get("format") == "text" || c.accept.starts_with("text/plain")) {
    out.type = "text/plain";
    out.body = verdict.first;
  }
  out.headers.emplace_back("X-Consul-Reason", verdict.first);
  return out;
}

reply health_by_id(call& c) {
  if (c.name.empty())
    refuse(500, "Missing serviceID");
  const auto one = find_agent_service(c, c.name);
  if (!one)
    return health_reply(
        c, R"({"AggregatedStatus":"critical","Service":null,"Checks":null})",
        {"ServiceId " + std::string(c.name) + " not found", 404});
  c.require(action::read, kind::service, one->name());
  std::string body;
  json_out out(body);
  const auto worst = write_own_health(c, out, one);
  return health_reply(c, std::move(body),
                      health_words.at(std::to_underlying(worst)));
}

reply health_by_name(call& c) {
  if (c.name.empty())
    refuse(500, "Missing service Name");
  c.require(action::read, kind::service, c.name);
  auto worst = health::passing;
  auto body = written([&](json_out& out) {
    out.array();
    for (const auto& each : agent_services_named(c, c.name))
      worst = std::max(worst, write_own_health(c, out, each));
    out.end();
  });
  if (body == "[]")
    return health_reply(
        c, body, {"ServiceName " + std::string(c.name) + " Not Found", 404});
  return health_reply(c, std::move(body),
                      health_words.at(std::to_underlying(worst)));
}

constexpr auto read = reads(kind::service);
constexpr auto write = writes(kind::service);
constexpr unsigned looks = lenient | scoped;
constexpr unsigned changes = scoped | frequent;
constexpr unsigned beats = heartbeat | changes;
constexpr endpoint table[] = {
    {"GET", "/v1/agent/services", services, read, looks},
    {"GET", "/v1/agent/service/{id...}", service, read, looks | lasts},
    {"PUT", "/v1/agent/service/register", put_service, write, changes},
    {"PUT", "/v1/agent/service/deregister/{id...}", erase_service, write,
     changes},
    {"PUT", "/v1/agent/service/maintenance/{id...}", maintain_service, write,
     changes},
    {"PUT", "/v1/agent/maintenance", maintain_node, writes(kind::node)},
    {"GET", "/v1/agent/checks", checks, read, looks},
    {"PUT", "/v1/agent/check/register", put_check, write, changes,
     "no script, Docker or OSService checks"},
    {"PUT", "/v1/agent/check/deregister/{id...}", erase_check, write, changes},
    {"PUT", "/v1/agent/check/pass/{id...}", mark<pb::CheckRecord::PASSING>,
     write, beats},
    {"PUT", "/v1/agent/check/warn/{id...}", mark<pb::CheckRecord::WARNING>,
     write, beats},
    {"PUT", "/v1/agent/check/fail/{id...}", mark<pb::CheckRecord::CRITICAL>,
     write, beats},
    {"PUT", "/v1/agent/check/update/{id...}", update, write, beats},
    {"GET", "/v1/agent/health/service/id/{id...}", health_by_id, read,
     looks | check_target},
    {"GET", "/v1/agent/health/service/name/{name...}", health_by_name, read,
     looks | check_target},
};

} // namespace agent_service_api
} // namespace

endpoint_list agent_service_endpoints() {
  return agent_service_api::table;
}

} // namespace muster::consul::v1
