// Sessions, which hold locks.
#include "actors/core/catalog/watched_rows.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "protocols/apis/consul/v1/base/json.hpp"
#include "protocols/apis/consul/v1/base/lengths.hpp"
#include "protocols/apis/consul/v1/cluster/servers.hpp"
#include "protocols/apis/consul/v1/services/namespaces.hpp"
#include "protocols/apis/consul/v1/services/ownership.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::consul::v1 {

namespace {
namespace session_api {

using namespace std::chrono_literals;

constexpr nanoseconds ttl_max = 24h;
constexpr std::string_view missing_session = "Missing session";

constexpr field check_fields[] = {{"ID"}, {"*"}};
constexpr field session_fields[] = {
    {"Name"},
    {"Node"},
    {"Namespace"},
    {"LockDelay", as::duration},
    {"Behavior"},
    {"TTL"},
    {"Checks", as::texts},
    {"NodeChecks", as::texts},
    {"ServiceChecks", as::objects, check_fields},
    {"*"}};

json::object show(const catalog::session& one) {
  const auto& record = one.record;
  json::array of_services;
  for (const auto& id : record.service_checks())
    of_services.push_back({{"ID", id}, {"Namespace", ""}});
  return {
      {"ID", one.name},
      {"Name", record.name()},
      {"Node", record.host()},
      {"LockDelay", record.lock_delay_ns()},
      {"Behavior",
       record.behavior() == pb::SessionRecord::DELETE ? "delete" : "release"},
      {"TTL", record.ttl()},
      {"NodeChecks",
       json::array(record.host_checks().begin(), record.host_checks().end())},
      {"ServiceChecks", of_services.empty() ? json::value() : of_services},
      {"CreateIndex", record.create_index()},
      {"ModifyIndex", record.modify_index()}};
}

std::uint64_t read_ttl_ms(const call& c, const std::string& text) {
  if (text.empty())
    return 0;
  const auto ttl = read_duration(text);
  if (!ttl)
    refuse(500, "Session TTL '" + text + "' invalid: " + ttl.error().message);
  if (*ttl != 0ns && (*ttl < c.at.session_ttl_min || *ttl > ttl_max))
    refuse(500, "Invalid Session TTL '" + std::to_string(ttl->count())
                    + "', must be between ["
                    + duration_text(c.at.session_ttl_min) + '='
                    + duration_text(ttl_max) + ']');
  return static_cast<std::uint64_t>(*ttl / 1ms);
}

pb::SessionRecord read_session(const call& c, const json::object& given) {
  require_default_namespace(c, string_at(given, "Namespace"));
  pb::SessionRecord out;
  out.set_name(string_at(given, "Name"));
  limit_length("Session name", out.name());
  nanoseconds delay = 15s;
  if (given.contains("LockDelay"))
    delay = std::max(nanoseconds{integer_of(given, "LockDelay")}, 0ns);
  if (delay < 1us) // such a small value is not meant as nanoseconds
    delay = std::chrono::seconds{delay.count()};
  out.set_lock_delay_ns(static_cast<std::uint64_t>(delay.count()));
  if (const auto behavior = string_at(given, "Behavior"); behavior == "delete")
    out.set_behavior(pb::SessionRecord::DELETE);
  else if (!behavior.empty() && behavior != "release")
    refuse(500, "Invalid Behavior setting '" + behavior + "'");
  out.set_ttl(string_at(given, "TTL"));
  out.set_ttl_ms(read_ttl_ms(c, out.ttl()));
  if (!given.contains("Checks") && !given.contains("NodeChecks"))
    out.add_host_checks(std::string(groups::host_is_alive));
  for (const auto* list : {"NodeChecks", "Checks"})
    for (auto& id : strings_at(given, list))
      out.add_host_checks(std::move(id));
  for (const auto& each : objects_of(given, "ServiceChecks"))
    out.add_service_checks(string_at(each, "ID"));
  limit_record("The session", out);
  return out;
}

/// A session must be on the node of its checks, and the caller's agent can have
/// services on other nodes.
pb::HostRecord default_host(const call& c, const json::object& given) {
  auto ids = strings_at(given, "Checks");
  for (const auto& each : objects_of(given, "ServiceChecks"))
    ids.push_back(string_at(each, "ID"));
  for (const auto& id : ids)
    if (const auto check = find_agent_check(c, id))
      return *c.stored->find_host(check->host())->record;
  return agent_host(c);
}

reply create(call& c) {
  const auto given =
      c.body.empty() ? json::object{} : read_body(c, session_fields);
  const auto agent = default_host(c, given);
  auto host = string_at(given, "Node");
  if (host.empty())
    host = agent.name();
  c.require(action::write, kind::session, host);
  pb::CatalogChange change;
  auto& all = *change.mutable_batch();
  if (common::same_letters(host, agent.name()))
    *all.add_changes()->mutable_registration() = on_agent(agent);
  auto& made = *all.add_changes()->mutable_session_create();
  made.set_id(generate_uuid());
  *made.mutable_record() = read_session(c, given);
  made.mutable_record()->set_host(host);
  auto said = answer({{"ID", made.id()}});
  return after(std::move(change), std::move(said), "apply failed: ");
}

/// Returns null if the session does not exist.
std::shared_ptr<const catalog::session> session_to_change(const call& c) {
  auto one = c.stored->sessions().find(c.named(missing_session));
  if (one)
    c.require(action::write, kind::session, one->record.host());
  else
    c.count_as_checked();
  return one;
}

reply destroy(call& c) {
  if (!session_to_change(c))
    return flag_reply(true);
  pb::CatalogChange change;
  change.mutable_session_end()->set_id(std::string(c.name));
  return after(std::move(change), flag_reply(true));
}

reply show_renewed(call& c) {
  const auto one = c.stored->sessions().find(c.name);
  if (!one)
    refuse(404, "Session id '" + std::string(c.name) + "' not found");
  return answer(json::array(1, show(*one)));
}

reply renew(call& c) {
  const auto one = session_to_change(c);
  if (!one || one->record.ttl_ms() == 0)
    return show_renewed(c);
  pb::CatalogChange change;
  change.mutable_session_renew()->set_id(one->name);
  return after(std::move(change), show_renewed);
}

reply info(call& c) {
  json::array out;
  const auto one = c.stored->sessions().find(c.named(missing_session));
  if (one && c.shows(kind::session, one->record.host()))
    out.push_back(show(*one));
  auto said = answer(out)
                  .of(*c.stored, groups::all_sessions)
                  .when(wait_end::other_body);
  said.watches = {catalog::name_of_session(c.name)};
  return said;
}

reply list(call& c) {
  json::array out;
  const auto add = [&](const catalog::session& one) {
    if (c.shows(kind::session, one.record.host()))
      out.push_back(show(one));
    return true;
  };
  if (c.name.empty())
    c.stored->sessions().visit({}, add);
  else
    c.stored->sessions_on(c.name, add);
  return answer(out)
      .of(*c.stored, groups::all_sessions)
      .when(wait_end::other_body);
}

reply of_node(call& c) {
  c.named("Missing node name");
  return list(c);
}

constexpr auto read = reads(kind::session);
constexpr auto write = writes(kind::session);
constexpr endpoint table[] = {
    {"PUT", "/v1/session/create", create, write, scoped | frequent},
    {"PUT", "/v1/session/destroy/{id...}", destroy, write, scoped | frequent},
    {"PUT", "/v1/session/renew/{id...}", renew, write,
     scoped | heartbeat | frequent},
    {"GET", "/v1/session/info/{id...}", info, read, blocks | scoped},
    {"GET", "/v1/session/node/{node...}", of_node, read, blocks | scoped},
    {"GET", "/v1/session/list", list, read, blocks | scoped},
};

} // namespace session_api
} // namespace

endpoint_list session_endpoints() {
  return session_api::table;
}

} // namespace muster::consul::v1
