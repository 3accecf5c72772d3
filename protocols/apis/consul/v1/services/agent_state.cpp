#include "protocols/apis/consul/v1/services/agent_state.hpp"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/catalog/check_notes.hpp"
#include "protocols/apis/consul/v1/cluster/servers.hpp"
#include "protocols/apis/consul/v1/services/ownership.hpp"

namespace muster::consul::v1 {

namespace {
namespace agent_state {

/// Documents for checks whose service has changed its name or tags. The body is
/// a `CheckRecord` with only the name and tags at the check's registration.
constexpr std::string_view registered_with = "check-service";
/// The limit per registration. Checks beyond it follow the catalog.
constexpr std::size_t registered_with_bytes_max = std::size_t{1} << 20U;
/// The common prefix of that kind and `catalog::check_notes`.
constexpr std::string_view kinds_prefix = "check-";
constexpr std::size_t documents_per_page = 64;

pb::DocumentChange::Write&
add_write(pb::CatalogBatch& to, std::string_view sort, std::string_view name) {
  auto& out = *to.add_changes()->mutable_documents()->add_writes();
  out.set_kind(std::string(sort));
  out.set_name(std::string(name));
  return out;
}

/// Has no effect if a heartbeat arrives first, because that is more recent.
pb::CheckUpdate& add_update(pb::CatalogBatch& to, const pb::CheckRecord& check,
                            const std::string& output) {
  auto& out = *to.add_changes()->mutable_check_update();
  out.set_host(check.host());
  out.set_id(check.id());
  out.set_status(check.status());
  out.set_output(output);
  out.set_renewals(check.renewals());
  return out;
}

const pb::CheckRecord* find_check(const catalog::host* on,
                                  std::string_view id) {
  if (!on)
    return nullptr;
  const auto found = on->checks.find(id);
  return found == on->checks.end() ? nullptr : found->second.get();
}

/// The inverse of `catalog::document_name_of`.
const pb::CheckRecord* check_named(const catalog::table_snapshot& in,
                                   std::string_view name) {
  const auto colon = name.find(':');
  const auto length = parse_number<std::size_t>(name.substr(0, colon));
  if (colon == name.npos || !length || *length >= name.size() - colon)
    return nullptr;
  name.remove_prefix(colon + 1);
  return find_check(in.find_host(name.substr(0, *length)).get(),
                    name.substr(*length));
}

bool has_check(const pb::Registration& what, std::string_view id) {
  return std::ranges::any_of(what.checks(),
                             [id](const auto& one) { return one.id() == id; });
}

// -- moving to another host ---------------------------------------------------

const catalog::instance* find_on_other_host(const call& c,
                                            const pb::Registration& what) {
  if (what.services().empty())
    return nullptr;
  const auto& sent = what.services(0);
  if (sent.address().empty() || means_own_host(sent.address()))
    return nullptr;
  const auto own = groups::lower(what.host().name());
  const catalog::instance* found = nullptr;
  c.stored->instances_at(sent.address(), sent.name(), sent.id(),
                         [&](const catalog::instance& one) {
                           if (!one.what->by_agent()
                               || one.what->port() != sent.port())
                             return true;
                           found = one.on->name == own ? nullptr : &one;
                           return found != nullptr;
                         });
  return found;
}

/// Moving would end such a session and release its locks.
bool has_session(const catalog::table_snapshot& in,
                 const catalog::instance& one) {
  return std::ranges::any_of(one.own_checks, [&](const auto& check) {
    return in.has_session_with(one.on->name, check.first);
  });
}

/// Checks keep their status, as in any repeated registration: the caller may be
/// the same process behind another address of a load balancer.
void take_over_checks(const call& c, const catalog::instance& from,
                      pb::Registration& what) {
  // What a probe found on the previous host says nothing about this one.
  const auto output_of = [&](const pb::CheckRecord& was) {
    return was.type() == "ttl" ? catalog::latest_output(*c.stored, was)
                               : std::string();
  };
  const auto on = c.stored->find_host(from.on->name);
  for (auto& each : *what.mutable_checks())
    if (const auto* was = find_check(on.get(), each.id());
        was && !was->service_id().empty()
        && was->service_id() == each.service_id()) {
      each.set_status(was->status());
      each.set_output(output_of(*was));
    }
  if (what.replaces_checks())
    return;
  const auto to = c.stored->find_host(what.host().name());
  for (const auto& [id, was] : from.own_checks)
    if (!has_check(what, id) && !find_check(to.get(), id)) {
      auto& copy = *what.add_checks() = *was;
      if (was->has_probe())
        copy.set_output(output_of(*was));
    }
}

/// Removes the instances that the registration's service takes the place of.
/// Every host that has registered the same instance keeps it in its agent.
void settle_ownership(const call& c, pb::Registration& what,
                      pb::CatalogBatch& batch) {
  const auto& service = what.services(0);
  const auto caller = agent_host(c).name();
  if (caller == what.host().name())
    remove_claim(c, caller, service.id(), batch);
  else
    add_claim(caller, service, batch);
  std::vector<catalog::instance> replaced;
  if (const auto* known = find_on_other_host(c, what)) {
    add_claim(known->on->name, service, batch);
    replaced.push_back(*known);
  }
  if (c.at.has_shared_agent)
    replaced = take_service_id(c, what, batch);
  for (const auto& each : replaced) {
    c.require(action::write, kind::service, each.what->name());
    deregister_with_sidecars(*c.stored, *each.what, batch);
  }
  if (!replaced.empty())
    take_over_checks(c, replaced.back(), what);
}

// -- registering again on the same host ---------------------------------------

/// Restarts the TTL, the thresholds and `DeregisterCriticalServiceAfter`.
void restart_timers(const call& c, const pb::CheckRecord& was,
                    const pb::Probe& probe, pb::CatalogBatch& batch) {
  const bool awaits_removal = was.status() == pb::CheckRecord::CRITICAL
                              && probe.deregister_after_ms() != 0;
  if (!awaits_removal && probe.ttl_ms() == 0
      && probe.success_before_passing() <= 1
      && probe.failures_before_critical() <= 1)
    return;
  const auto& output = catalog::latest_output(*c.stored, was);
  // Only a change of status resets `critical_since_ms`. The batch is atomic, so
  // no reader sees the warning.
  if (awaits_removal)
    add_update(batch, was, output).set_status(pb::CheckRecord::WARNING);
  add_update(batch, was, output).set_renews(true);
}

/// For checks that outlive the name or tags of their service. The catalog
/// replaces both at the next update of such a check, but the agent never does.
void remember_service(const call& c, const catalog::host& on,
                      const pb::HostedServiceRecord& sent,
                      const pb::Registration& what, pb::CatalogBatch& batch) {
  std::size_t bytes = 0;
  for (const auto& [id, check] : on.checks_by_service.get(sent.id())) {
    if (has_check(what, id)
        || (check->service_name() == sent.name()
            && std::ranges::equal(check->service_tags(), sent.tags())))
      continue;
    const auto name = catalog::document_name_of(on.name, id);
    if (c.stored->find_document(registered_with, name))
      continue;
    pb::CheckRecord kept;
    kept.set_service_name(check->service_name());
    *kept.mutable_service_tags() = check->service_tags();
    bytes += name.size() + kept.ByteSizeLong();
    if (bytes > registered_with_bytes_max)
      return;
    add_write(batch, registered_with, name).set_body(kept.SerializeAsString());
  }
}

void sync_document(const catalog::table_snapshot& in,
                   const catalog::document& one, pb::CatalogBatch& batch) {
  const auto sort = std::string_view(one.name).substr(0, one.name.find('/'));
  if (is_obsolete_ownership(in, one))
    add_write(batch, sort, one.own_name());
  if (sort != catalog::check_notes && sort != registered_with)
    return;
  const auto* check = check_named(in, one.own_name());
  if (!check) {
    add_write(batch, sort, one.own_name());
  } else if (sort == catalog::check_notes) {
    const auto& output = catalog::latest_output(in, *check);
    if (output != check->output())
      add_update(batch, *check, output);
  }
}

} // namespace agent_state
} // namespace

const pb::CheckRecord& agent_view(const catalog::table_snapshot& in,
                                  const pb::CheckRecord& check,
                                  pb::CheckRecord& buffer) {
  const auto& output = catalog::latest_output(in, check);
  const auto* service =
      in.find_document(agent_state::registered_with,
                       catalog::document_name_of(check.host(), check.id()));
  if (!service && output == check.output())
    return check;
  buffer = check;
  buffer.set_output(output);
  if (pb::CheckRecord kept;
      service && kept.ParseFromString(service->record.body())) {
    buffer.set_service_name(kept.service_name());
    *buffer.mutable_service_tags() = kept.service_tags();
  }
  return buffer;
}

pb::CatalogChange heartbeat_change(const call& c, const pb::CheckRecord& check,
                                   pb::CheckRecord::Status status,
                                   std::string output) {
  // An update rejects invalid UTF-8, so such output must not be deferred.
  const bool defers = c.at.check_update_interval > milliseconds{0}
                      && status == check.status() && is_utf8(output);
  const auto& latest = catalog::latest_output(*c.stored, check);
  pb::CatalogChange out;
  auto* renewal = &out;
  // Without deferring, a waiting note would hide an output that is unchanged.
  // A repeated note is written again: it may be copied to the check before this
  // change is applied, and the update below would then bring the old one back.
  if (output == check.output() ? output != latest : defers) {
    auto& batch = *out.mutable_batch();
    const auto name = catalog::document_name_of(check.host(), check.id());
    // An outdated note with the same text would keep its old index.
    if (const auto* was = c.stored->find_document(catalog::check_notes, name);
        was && was->record.body() == output)
      agent_state::add_write(batch, catalog::check_notes, name);
    agent_state::add_write(batch, catalog::check_notes, name).set_body(output);
    renewal = batch.add_changes();
  }
  auto& update = *renewal->mutable_check_update();
  update.set_host(check.host());
  update.set_id(check.id());
  update.set_status(status);
  update.set_output(std::move(output));
  if (defers)
    update.set_output(check.output());
  update.set_renews(true);
  return out;
}

void deregister_with_sidecars(const catalog::table_snapshot& in,
                              const pb::HostedServiceRecord& record,
                              pb::CatalogBatch& batch) {
  auto ids = in.sidecars_of(record.host(), record.id());
  ids.push_back(record.id());
  for (const auto& id : ids) {
    auto& gone = *batch.add_changes()->mutable_deregistration();
    gone.set_host(record.host());
    gone.set_service_id(id);
  }
}

void keep_on_known_host(const call& c, pb::Registration& command) {
  const auto* known = agent_state::find_on_other_host(c, command);
  if (known
      && (known->what->address() == known->on->record->address()
          || agent_state::has_session(*c.stored, *known)))
    *command.mutable_host() = *known->on->record;
}

void complete_registration(const call& c, pb::Registration& command,
                           pb::CatalogBatch& afterwards) {
  if (!command.services().empty())
    agent_state::settle_ownership(c, command, afterwards);
  const auto on = c.stored->find_host(command.host().name());
  for (const auto& each : command.checks()) {
    const auto name =
        catalog::document_name_of(command.host().name(), each.id());
    if (c.stored->find_document(agent_state::registered_with, name))
      agent_state::add_write(afterwards, agent_state::registered_with, name);
    if (const auto* was = agent_state::find_check(on.get(), each.id());
        was && each.has_probe())
      agent_state::restart_timers(c, *was, each.probe(), afterwards);
  }
  if (on && !command.replaces_checks())
    for (const auto& each : command.services())
      agent_state::remember_service(c, *on, each, command, afterwards);
}

std::optional<pb::CatalogChange>
sync_agent_state(const catalog::table_snapshot& in, std::string& cursor) {
  pb::CatalogChange out;
  std::size_t visited = 0;
  const auto from = std::exchange(cursor, {});
  // The prefixes are in ascending order, so that one cursor serves all.
  for (const auto prefix : {agent_state::kinds_prefix, ownership_kinds}) {
    if (!cursor.empty())
      break;
    in.documents().visit(std::max<std::string_view>(from, prefix),
                         [&](const catalog::document& one) {
                           if (!one.name.starts_with(prefix))
                             return false;
                           if (++visited > agent_state::documents_per_page) {
                             cursor = one.name;
                             return false;
                           }
                           agent_state::sync_document(in, one,
                                                      *out.mutable_batch());
                           return true;
                         });
  }
  if (out.batch().changes().empty())
    return std::nullopt;
  return out;
}

} // namespace muster::consul::v1
