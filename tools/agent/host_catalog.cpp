#include "tools/agent/host_catalog.hpp"

#include <algorithm>
#include <variant>

#include "actors/core/base/ascii.hpp"
#include "actors/core/catalog/mapping.hpp"
#include "actors/core/model/apply.hpp"
#include "muster/query.pb.h"
#include "protocols/apis/consul/v1/services/agent_state.hpp"

namespace muster::agent {

namespace {

/// Renewals of a TTL do not count.
change_level compare_nodes(const catalog::host& before,
                           const catalog::host& after) {
  auto level = change_level::none;
  after.services.compare_with(before.services,
                              [&level](const auto* old, const auto* now) {
                                if (!old || !now || old->second != now->second)
                                  level = change_level::registration;
                              });
  after.checks.compare_with(
      before.checks, [&level](const auto* old, const auto* now) {
        if (!old || !now) {
          level = change_level::registration;
        } else if (old->second->status() != now->second->status()
                   // The first result replaces an empty output at once.
                   || old->second->output().empty()
                          != now->second->output().empty()) {
          level = std::max(level, change_level::status);
        } else if (old->second->modify_index() != now->second->modify_index()) {
          level = std::max(level, change_level::output);
        }
      });
  return level;
}

pb::Rows changed_rows(const model::applied& done) {
  pb::Rows out;
  for (const auto& event : done.events)
    if (const auto* row = std::get_if<model::row_changed>(&event.what)) {
      auto& entry = *out.add_rows();
      entry.mutable_key()->set_table(static_cast<std::uint32_t>(row->table));
      entry.mutable_key()->set_key(row->key);
      if (!row->removed)
        entry.set_record(*row->record);
    }
  return out;
}

const host_catalog::origin&
find_origin(const std::map<std::string, host_catalog::origin>& origins,
            const std::string& id) {
  const auto found = origins.find(id);
  return found != origins.end() ? found->second
                                : host_catalog::origin::default_instance();
}

} // namespace

bool is_remote_alias(const pb::CheckRecord& check) {
  const auto& target = check.probe().alias_host();
  return !target.empty() && !ascii::equal_ignoring_case(target, check.host());
}

std::optional<std::string>
host_catalog::memory_tables::get(table_id table, std::string_view key) const {
  const auto found = rows_.find({table, std::string(key)});
  return found != rows_.end() ? std::optional(found->second) : std::nullopt;
}

void host_catalog::memory_tables::scan(table_id table, std::string_view from,
                                       const visitor& visit) const {
  auto row = rows_.lower_bound({table, std::string(from)});
  while (row != rows_.end() && row->first.first == table
         && visit(row->first.second, row->second))
    ++row;
}

void host_catalog::memory_tables::put(table_id table, std::string_view key,
                                      std::string_view value) {
  rows_[{table, std::string(key)}] = value;
}

void host_catalog::memory_tables::erase(table_id table, std::string_view key) {
  rows_.erase({table, std::string(key)});
}

host_catalog::host_catalog(const std::string& node_name,
                           const std::string& address)
    : node_name_(node_name),
      members_(cluster::alone({.id = node_id{1}, .host = address})),
      snapshot_(std::make_shared<catalog::table_snapshot>()) {
  pb::CatalogChange change;
  auto& registration = *change.mutable_registration();
  registration.mutable_host()->set_name(node_name);
  registration.mutable_host()->set_address(address);
  *registration.add_checks() = catalog::alive_check(node_name);
  apply(change);
}

const catalog::host& host_catalog::node() const {
  return *snapshot_->find_host(node_name_);
}

void host_catalog::prepare(v1::call& c) const {
  c.from = "127.0.0.1";
  c.now = system_clock().wall();
  c.stored = snapshot_;
  c.merged = catalog::as_merged(snapshot_);
  c.cluster = [members = members_] {
    return v1::cluster_view{members, members->self, {members->self}};
  };
}

v1::reply host_catalog::serve(const v1::endpoint& route, v1::call& c,
                              const origin& owner) {
  auto reply = v1::run([&] { return route.handle(c); });
  while (reply.effect.index() != 0) {
    const auto* write = std::get_if<v1::record_write>(&reply.effect);
    const auto& change = write != nullptr
                             ? write->preview
                             : std::get<pb::CatalogChange>(reply.effect);
    const auto done = apply(change);
    if (done.code == errc::ok)
      assign(change, owner);
    prepare(c);
    reply = v1::run([&] { return reply.then(c, done); });
  }
  return reply;
}

result<void> host_catalog::add_service(const std::string& body,
                                       const origin& owner, bool runs_scripts) {
  return add("/v1/agent/service/register", body, owner, runs_scripts);
}

result<void> host_catalog::add_check(const std::string& body,
                                     const origin& owner, bool runs_scripts) {
  return add("/v1/agent/check/register", body, owner, runs_scripts);
}

result<void> host_catalog::add(std::string_view path, const std::string& body,
                               const origin& owner, bool runs_scripts) {
  v1::api_context context;
  context.node_name = node_name_;
  context.runs_scripts = runs_scripts;
  const common::params no_query;
  v1::call c{context, no_query};
  prepare(c);
  c.body = body;
  const auto reply = serve(*std::ranges::find(v1::agent_service_endpoints(),
                                              path, &v1::endpoint::pattern),
                           c, owner);
  if (reply.status == 200)
    return {};
  return fail(errc::invalid_argument, reply.body);
}

v1::outcome host_catalog::apply(const pb::CatalogChange& change) {
  pb::Command command;
  command.set_time_ms(to_unix_ms(system_clock().wall()));
  command.set_catalog(change.SerializeAsString());
  auto done =
      model::apply(command, partition_id{0}, log_index{++index_}, tables_);
  const auto before = snapshot_->find_host(node_name_);
  snapshot_ = std::make_shared<const catalog::table_snapshot>(
      snapshot_->with(changed_rows(done)));
  const auto level =
      before ? compare_nodes(*before, node()) : change_level::registration;
  changes_ = std::max(changes_, level);
  if (level == change_level::registration)
    forget_removed();
  return {done.result.code, std::move(done.result.message), done.result.existed,
          std::move(done.result.data)};
}

void host_catalog::assign(const pb::CatalogChange& change,
                          const origin& owner) {
  for (const auto& part : change.batch().changes())
    assign(part, owner);
  if (!change.has_registration())
    return;
  changes_ = change_level::registration;
  for (const auto& service : change.registration().services())
    service_origins_[service.id()] = owner;
  for (const auto& check : change.registration().checks())
    if (check.by_agent())
      check_origins_[check.id()] = owner;
}

void host_catalog::forget_removed() {
  const auto& host = node();
  std::erase_if(service_origins_, [&host](const auto& entry) {
    return !host.services.contains(entry.first);
  });
  std::erase_if(check_origins_, [&host](const auto& entry) {
    return !host.checks.contains(entry.first);
  });
  std::string cursor;
  if (const auto cleanup = v1::sync_agent_state(*snapshot_, cursor))
    apply(*cleanup);
}

result<void> host_catalog::load_files(const agent_config& config) {
  const auto before = *this;
  for (auto* origins : {&service_origins_, &check_origins_})
    std::erase_if(*origins, [](const auto& entry) {
      return entry.second.is_from_file();
    });
  for (const auto* definitions : {&config.services, &config.checks})
    for (const auto& entry : *definitions) {
      origin owner;
      owner.set_token(entry.token);
      owner.set_is_from_file(true);
      const auto added =
          definitions == &config.services
              ? add_service(entry.body, owner, config.runs_scripts)
              : add_check(entry.body, owner, config.runs_scripts);
      if (!added)
        return fail(added.error().code,
                    entry.origin + ": " + added.error().message);
    }
  remove_stale_definitions(before);
  changes_ = change_level::registration;
  return {};
}

void host_catalog::remove_stale_definitions(const host_catalog& before) {
  pb::CatalogChange change;
  const auto add_removal = [&]() -> pb::Deregistration& {
    auto& removal =
        *change.mutable_batch()->add_changes()->mutable_deregistration();
    removal.set_host(node_name_);
    return removal;
  };
  for (const auto& [id, owner] : before.service_origins_)
    if (!service_origins_.contains(id))
      add_removal().set_service_id(id);
  for (const auto& [id, owner] : before.check_origins_)
    if (!check_origins_.contains(id))
      add_removal().set_check_id(id);
  if (change.has_batch())
    apply(change);
}

const host_catalog::origin&
host_catalog::origin_of_service(const std::string& id) const {
  return find_origin(service_origins_, id);
}

const host_catalog::origin&
host_catalog::origin_of_check(const std::string& id) const {
  return find_origin(check_origins_, id);
}

void host_catalog::save(wire::AgentState& to) const {
  pb::CatalogImage image;
  for (const auto& [id, service] : node().services)
    *image.add_services() = *service;
  for (const auto& [id, check] : node().checks)
    if (check->by_agent())
      *image.add_checks() = *check;
  to.set_catalog(image.SerializeAsString());
  to.mutable_service_origins()->insert(service_origins_.begin(),
                                       service_origins_.end());
  to.mutable_check_origins()->insert(check_origins_.begin(),
                                     check_origins_.end());
}

result<void> host_catalog::restore(const wire::AgentState& from,
                                   bool keeps_statuses) {
  pb::CatalogImage image;
  if (!image.ParseFromString(from.catalog()))
    return fail(errc::data_loss, "its registrations cannot be parsed");
  pb::CatalogChange change;
  auto& registration = *change.mutable_registration();
  *registration.mutable_host() = *node().record;
  *registration.mutable_services() = image.services();
  for (auto check : image.checks()) {
    const auto owner = from.check_origins().find(check.id());
    const bool is_from_file =
        owner != from.check_origins().end() && owner->second.is_from_file();
    // `load_files` replaces or removes the others before any check runs.
    if (!is_from_file && check.type() == v1::script_check)
      continue;
    if (!keeps_statuses && check.has_probe()) {
      // A definition in a file brings its initial status.
      if (is_from_file)
        continue;
      check.set_status(pb::CheckRecord::CRITICAL);
      check.clear_output();
    }
    *registration.add_checks() = std::move(check);
  }
  if (auto done = apply(change); done.code != errc::ok)
    return fail(errc::data_loss, std::move(done.message));
  service_origins_.insert(from.service_origins().begin(),
                          from.service_origins().end());
  check_origins_.insert(from.check_origins().begin(),
                        from.check_origins().end());
  forget_removed();
  return {};
}

} // namespace muster::agent
