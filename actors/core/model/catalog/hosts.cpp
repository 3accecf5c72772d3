#include "actors/core/model/catalog/hosts.hpp"

#include <set>
#include <utility>

#include "actors/core/model/catalog/sessions.hpp"
#include "actors/core/model/catalog/tables.hpp"
#include "actors/core/model/rows.hpp"

namespace muster::model::catalog {

namespace {

std::string host_key(std::string_view name) {
  return key_codec::encode(lower(name));
}

template <class Record>
bool is_same_row(const Record& a, Record b) {
  b.set_create_index(a.create_index());
  b.set_modify_index(a.modify_index());
  return to_bytes(a) == to_bytes(b);
}

/// Returns false if nothing changed.
template <class Table, class Record>
bool write_row(const apply_step& step, const std::string& key, Record record,
               const std::optional<Record>& was) {
  if (was && is_same_row(*was, record))
    return false;
  record.set_create_index(was ? was->create_index() : step.index.value);
  record.set_modify_index(step.index.value);
  Table::put(step.state, key, record, was);
  return true;
}

/// Touches every service on a host, because service queries include the host.
void touch_services_on(const apply_step& step, const std::string& host) {
  std::set<std::string> groups;
  scan_prefix(step.state, service_table::id, host,
              [&](std::string_view, std::string_view value) {
                groups.insert(
                    index_of_service(service_table::parse(value).name()));
                return true;
              });
  for (const auto& group : groups)
    touch(step, group);
}

/// Updates the indexes after an instance of the service was removed.
void touch_left(const apply_step& step, const std::string& service) {
  touch(step, all_services);
  const auto group = index_of_service(service);
  if (has_rows(step.state, services_by_name::id,
               key_codec::encode(lower(service)))) {
    touch(step, group);
    return;
  }
  index_table::erase(step.state, group);
  touch(step, extinctions);
}

/// Fails if another host has the name and must keep it.
refusal taken(const state_reader& state, const pb::HostRecord& record,
              bool is_known) {
  const auto other = host_table::get(state, host_key(record.name()));
  if (!other || other->id() == record.id()
      || (other->id().empty() && !is_known))
    return std::nullopt;
  const auto alive =
      check_table::get(state, on_host(record.name(), host_is_alive));
  if (alive && alive->status() == pb::CheckRecord::CRITICAL)
    return std::nullopt;
  return "Error while renaming Node ID: \"" + record.id() + "\": Node name "
         + record.name() + " is reserved by node " + other->id() + " with name "
         + other->name() + " (" + other->address() + ")";
}

void remove_check(const apply_step& step, const std::string& key,
                  const pb::CheckRecord& check) {
  check_table::erase(step.state, key, check);
  touch(step, all_checks);
  const auto service =
      check.service_id().empty()
          ? std::nullopt
          : service_table::get(step.state,
                               on_host(check.host(), check.service_id()));
  if (service)
    touch(step, index_of_service(service->name()));
  else if (check.service_id().empty())
    touch_services_on(step, host_key(check.host()));
  end_sessions_with(step, check.host(), check.id());
}

} // namespace

std::vector<pb::CheckRecord> checks_about(const state_reader& state,
                                          std::string_view host,
                                          std::string_view service_id) {
  std::vector<pb::CheckRecord> out;
  if (!service_id.empty() && are_lookups_complete(state)) {
    for (const auto& key :
         values_below(state, checks_by_service::id, on_host(host, service_id)))
      if (auto check = check_table::get(state, key);
          check && check->service_id() == service_id)
        out.push_back(std::move(*check));
    return out;
  }
  scan_prefix(state, check_table::id, host_key(host),
              [&](std::string_view, std::string_view value) {
                // This test avoids most parsing.
                if (value.contains(service_id))
                  if (auto check = check_table::parse(value);
                      check.service_id() == service_id)
                    out.push_back(std::move(check));
                return true;
              });
  return out;
}

refusal put_host(const apply_step& step, pb::HostRecord record) {
  const auto key = host_key(record.name());
  if (!record.id().empty()) {
    const auto known = values_below(step.state, hosts_by_id::id,
                                    key_codec::encode(record.id()));
    if (auto why = taken(step.state, record, !known.empty()))
      return why;
    if (!known.empty() && known.front() != key) {
      const auto renamed = host_table::get(step.state, known.front());
      if (!renamed)
        corrupt("an id leads to no host");
      erase_host(step, renamed->name());
    }
  }
  if (write_row<host_table>(step, key, std::move(record),
                            host_table::get(step.state, key))) {
    touch(step, all_hosts);
    touch_services_on(step, key);
  }
  return std::nullopt;
}

refusal put_service(const apply_step& step, pb::HostedServiceRecord record) {
  const auto host = host_table::get(step.state, host_key(record.host()));
  if (!host)
    return "Missing node registration";
  record.set_host(host->name());
  const auto key = on_host(record.host(), record.id());
  const auto was = service_table::get(step.state, key);
  const auto name = record.name();
  if (!write_row<service_table>(step, key, std::move(record), was))
    return std::nullopt;
  touch(step, all_services);
  touch(step, index_of_service(name));
  if (was && lower(was->name()) != lower(name))
    touch_left(step, was->name());
  return std::nullopt;
}

refusal put_check(const apply_step& step, pb::CheckRecord record,
                  bool keeps_status) {
  const auto host_at = host_key(record.host());
  const auto host = host_table::get(step.state, host_at);
  if (!host)
    return "Missing node registration";
  record.set_host(host->name());
  const auto key = on_host(record.host(), record.id());
  const auto was = check_table::get(step.state, key);
  if (was && keeps_status) {
    record.set_status(was->status());
    record.set_output(was->output());
  }
  record.clear_service_name();
  record.clear_service_tags();
  if (!record.service_id().empty()) {
    const auto service = service_table::get(
        step.state, on_host(record.host(), record.service_id()));
    if (!service)
      return "Unknown service ID '" + record.service_id() + "' for check ID '"
             + record.id() + "'";
    record.set_service_name(service->name());
    *record.mutable_service_tags() = service->tags();
  }
  const auto about = record.service_name();
  const bool is_critical = record.status() == pb::CheckRecord::CRITICAL;
  const auto id = record.id();
  const bool was_critical = was && was->status() == pb::CheckRecord::CRITICAL;
  record.set_renewals(was ? was->renewals() : 0);
  record.set_critical_since_ms(!is_critical   ? 0
                               : was_critical ? was->critical_since_ms()
                                              : step.time_ms);
  if (write_row<check_table>(step, key, std::move(record), was)) {
    touch(step, all_checks);
    // The service that the check used to belong to has lost a check.
    if (about.empty() || (was && was->service_name() != about))
      touch_services_on(step, host_at);
    else
      touch(step, index_of_service(about));
  }
  if (is_critical)
    end_sessions_with(step, host->name(), id);
  return std::nullopt;
}

bool update_check(const apply_step& step, const pb::CheckUpdate& change) {
  const auto key = on_host(change.host(), change.id());
  auto record = check_table::get(step.state, key);
  if (!record
      || (change.has_renewals() && change.renewals() != record->renewals()))
    return false;
  if (change.renews()) {
    record->set_renewals(record->renewals() + 1);
    check_table::put(step.state, key, *record, record);
  }
  if (record->status() == change.status()
      && record->output() == change.output())
    return true;
  record->set_status(change.status());
  record->set_output(change.output());
  return !put_check(step, std::move(*record));
}

void erase_host_if_unused(const apply_step& step, std::string_view name) {
  const auto key = host_key(name);
  const auto host = host_table::get(step.state, key);
  if (!host || !host->is_implicit()
      || has_rows(step.state, service_table::id, key)
      || has_rows(step.state, sessions_by_need::id, key))
    return;
  bool is_unused = true;
  scan_prefix(step.state, check_table::id, key,
              [&](std::string_view each, std::string_view) {
                is_unused = each == on_host(name, host_is_alive);
                return is_unused;
              });
  if (is_unused)
    erase_host(step, name);
}

bool erase_host(const apply_step& step, std::string_view name) {
  const auto key = host_key(name);
  const auto host = host_table::get(step.state, key);
  if (!host)
    return false;
  for (const auto& each : keys_below(step.state, service_table::id, key))
    if (const auto service = service_table::get(step.state, each))
      erase_service(step, name, service->id());
  for (const auto& each : keys_below(step.state, check_table::id, key))
    if (const auto check = check_table::get(step.state, each))
      remove_check(step, each, *check);
  end_sessions_with(step, name, {});
  host_table::erase(step.state, key, *host);
  touch(step, all_hosts);
  return true;
}

bool erase_service(const apply_step& step, std::string_view host,
                   std::string_view id) {
  const auto key = on_host(host, id);
  const auto service = service_table::get(step.state, key);
  if (!service)
    return false;
  for (const auto& check : checks_about(step.state, host, id))
    remove_check(step, on_host(host, check.id()), check);
  service_table::erase(step.state, key, *service);
  touch_left(step, service->name());
  return true;
}

bool erase_check(const apply_step& step, std::string_view host,
                 std::string_view id) {
  const auto key = on_host(host, id);
  const auto check = check_table::get(step.state, key);
  if (!check)
    return false;
  remove_check(step, key, *check);
  return true;
}

} // namespace muster::model::catalog
