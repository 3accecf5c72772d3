#include "actors/core/federation/entries.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/access/pattern.hpp"
#include "actors/core/base/hash.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/table.hpp"

namespace muster::federation {

namespace {
namespace entry_parts {

template <class Key>
std::optional<Key> parse_key(std::string_view key) {
  Key out;
  auto& [space, group, name] = out;
  if (!key_codec::decode(key.substr(1), space, group, name) || !is_utf8(key)
      || space.empty() || group.empty() || name.empty())
    return std::nullopt;
  return out;
}

void fill(wire::Entry& entry, const google::protobuf::MessageLite& body,
          int instances) {
  if (instances == 0)
    return;
  entry.set_body(to_bytes(body));
  entry.set_digest(digest_of(entry.body()));
  if (std::cmp_greater(instances, entry_instances_max)
      || entry.body().size() > entry_bytes_max) {
    entry.set_is_too_large(true);
    entry.clear_body();
  }
}

void add_instance(const naming::instance& from, const service_key& of,
                  pb::InstanceRecord& to) {
  to.set_ip(to_utf8(from.ip));
  to.set_port(from.port);
  to.set_weight(from.weight);
  to.set_healthy(from.healthy);
  to.set_enabled(true);
  to.set_cluster(to_utf8(from.cluster));
  to.set_instance_id(to_utf8(naming::id_of(from, of.view())));
  to.set_app(to_utf8(from.app));
  for (const auto& [name, value] : from.metadata)
    (*to.mutable_metadata())[to_utf8(name)] = to_utf8(value);
}

} // namespace entry_parts
} // namespace

std::optional<config_key> config_in(std::string_view key) {
  if (!is_of_kind(key, entry_kind::config))
    return std::nullopt;
  return entry_parts::parse_key<config_key>(key);
}

std::optional<service_key> service_in(std::string_view key) {
  if (!is_of_kind(key, entry_kind::service))
    return std::nullopt;
  return entry_parts::parse_key<service_key>(key);
}

std::uint64_t digest_of(std::string_view bytes) {
  return std::max(stable_hash(bytes), unknown_digest + 1);
}

bool is_exported(std::span<const std::string> patterns,
                 const key_view& service) {
  const auto space = std::string(service.space) + '/';
  const auto name = std::string(service.name);
  const auto full = space + std::string(service.group) + "@@" + name;
  return std::ranges::any_of(patterns, [&](const std::string& text) {
    const auto one =
        access::pattern::glob(text.contains('/') ? text : text + "/*");
    return one.matches(full)
           || (service.group == default_group && one.matches(space + name));
  });
}

wire::Entry service_entry(const service_key& key,
                          const naming::service_view* view) {
  wire::Entry out;
  out.set_key(entry_key(entry_kind::service,
                        key_codec::encode(key.space, key.group, key.service)));
  if (view == nullptr || !is_utf8(out.key()))
    return out;
  const auto shown = naming::select(*view, {});
  std::map<std::pair<std::string_view, std::uint16_t>, const naming::instance*>
      by_address;
  for (const auto& host : shown.hosts) {
    const auto& one = *host->shown;
    // A sync tool may have registered what it read from another datacenter.
    if (one.metadata.contains(naming::datacenter_key))
      continue;
    if (auto& slot = by_address[{one.ip, one.port}]; !slot || !slot->healthy)
      slot = &one;
  }
  wire::Service body;
  for (const auto& [address, one] : by_address)
    entry_parts::add_instance(*one, key, *body.add_instances());
  entry_parts::fill(out, body, body.instances_size());
  return out;
}

wire::Entry catalog_entry(std::string_view name,
                          const catalog::service* found) {
  wire::Entry out;
  out.set_key(entry_key(entry_kind::catalog, name));
  if (found == nullptr || !is_utf8(name))
    return out;
  wire::CatalogService body;
  for (const auto& one : found->instances) {
    if (one.what->meta().contains(std::string(naming::datacenter_key)))
      continue;
    auto& made = *body.add_instances();
    *made.mutable_host() = *one.on->record;
    *made.mutable_service() = *one.what;
    for (const auto* check : catalog::checks_of(one)) {
      auto& copy = *made.add_checks() = *check;
      // How a check is run may contain credentials.
      copy.clear_probe();
      copy.clear_definition();
      copy.clear_renewals();
      copy.clear_critical_since_ms();
    }
  }
  entry_parts::fill(out, body, body.instances_size());
  return out;
}

wire::Entry config_entry(wire::Found::ConfigRow row) {
  wire::Entry out;
  out.set_key(entry_key(entry_kind::config, row.key()));
  out.set_digest(row.digest());
  out.set_base(row.received().digest());
  out.set_revision(row.revision());
  if (row.has_received())
    *out.mutable_received() = row.received();
  out.set_is_too_large(row.body().size() > entry_bytes_max);
  if (!out.is_too_large())
    out.set_body(std::move(*row.mutable_body()));
  return out;
}

bool is_received_from(const wire::Found::ConfigRow& row, std::uint64_t epoch,
                      const config_source& from) {
  return row.received().epoch() == epoch
         && (!from || row.received().identity() == from->identity());
}

std::uint64_t digest_of_copy(const wire::Found::ConfigRow& row,
                             std::uint64_t epoch, const config_source& from) {
  return is_received_from(row, epoch, from)
                 && row.received().digest() == row.digest()
             ? row.digest()
             : unknown_digest;
}

std::string source_of(std::string_view datacenter) {
  return std::string(naming::remote_source_prefix).append(datacenter);
}

std::optional<pb::SyncChange::Instances>
instances_in(const wire::Entry& entry, const std::string& datacenter) {
  constexpr std::uint32_t port_max = 65'535;
  const auto key = service_in(entry.key());
  wire::Service body;
  if (!key || !body.ParseFromString(entry.body())
      || std::cmp_greater(body.instances_size(), entry_instances_max))
    return std::nullopt;
  pb::SyncChange::Instances out;
  out.set_object(entry.key().substr(1));
  out.set_digest(entry.digest());
  out.mutable_service()->set_namespace_id(key->space);
  out.mutable_service()->set_group(key->group);
  out.mutable_service()->set_service(key->service);
  for (auto& one : *body.mutable_instances()) {
    if (one.ip().empty() || one.port() > port_max)
      return std::nullopt;
    (*one.mutable_metadata())[std::string(naming::datacenter_key)] = datacenter;
    auto& made = *out.add_instances();
    made.set_ip(one.ip());
    made.set_port(one.port());
    made.set_record(to_bytes(one));
  }
  return out;
}

std::optional<wire::CatalogCopy> catalog_copy_in(const wire::Entry& entry) {
  const auto name = entry.key().substr(1);
  wire::CatalogService body;
  if (name.empty() || !is_utf8(name) || !body.ParseFromString(entry.body()))
    return std::nullopt;
  for (const auto& one : body.instances())
    if (model::catalog::lower(one.service().name()) != name
        || one.host().name().empty() || one.service().id().empty())
      return std::nullopt;
  wire::CatalogCopy out;
  out.set_name(name);
  out.set_digest(body.instances().empty() ? 0 : entry.digest());
  out.set_body(entry.body());
  return out;
}

std::optional<wire::ConfigCopy> config_copy_in(const wire::Entry& entry,
                                               const wire::Home& home,
                                               const config_source& from) {
  const auto key = config_in(entry.key());
  wire::ConfigCopy out;
  if (!key
      || (entry.digest() != 0
          && !out.mutable_config()->ParseFromString(entry.body())))
    return std::nullopt;
  out.mutable_key()->set_namespace_id(key->space);
  out.mutable_key()->set_group(key->group);
  out.mutable_key()->set_data_id(key->data_id);
  out.set_home(home.datacenter());
  out.set_epoch(home.epoch());
  out.set_base(entry.base());
  if (from) {
    auto& source = *out.mutable_source() = *from;
    source.set_revision(entry.revision());
    if (entry.has_received())
      *source.mutable_received() = entry.received();
  }
  return out;
}

std::string describe_entry(std::string_view key) {
  constexpr std::size_t bytes_max = 512;
  std::string out = "an entry of an unknown kind";
  if (const auto config = config_in(key))
    out = "the config " + config->space + '/' + config->group + '/'
          + config->data_id;
  else if (is_of_kind(key, entry_kind::catalog))
    out = "the Consul service " + std::string(key.substr(1));
  else if (const auto one = service_in(key))
    out = "the service " + one->space + '/' + one->group + "@@" + one->service;
  return to_utf8(out.substr(0, bytes_max));
}

} // namespace muster::federation
