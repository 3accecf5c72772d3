#include "actors/core/catalog/mapping.hpp"

#include <algorithm>

#include "actors/core/base/md5.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/model/table.hpp"

namespace muster::catalog {

namespace {

/// Matches how long a service keeps its own instances that stop responding.
constexpr milliseconds critical_kept{30'000};
constexpr std::uint32_t service_weight_max = 10'000;
constexpr double catalog_weight_max = 65'535;
constexpr std::uint32_t port_max = 65'535;

bool looks_like_ip(std::string_view address) {
  return address.contains(':')
         || (!address.empty()
             && address.find_first_not_of("0123456789.") == address.npos);
}

/// Service clients cannot request any other name.
bool can_be_asked_for(std::string_view name) {
  const auto meant = parse_catalog_name(name);
  return !meant.name.empty() && name_in_catalog(meant) == name
         && std::ranges::all_of(name,
                                [](char c) { return c > ' ' && c <= '~'; });
}

naming::catalog_instance instance_for(const instance& one, wall_time wall,
                                      steady_time now) {
  naming::catalog_instance out;
  out.id = one.on->record->name() + '/' + one.what->id();
  auto made = std::make_shared<naming::instance>();
  made->ip = ip_of(one);
  made->port = static_cast<std::uint16_t>(one.what->port());
  made->metadata = metadata_of(*one.what);
  auto weight = one.what->weight_passing();
  for (const auto* check : checks_of(one)) {
    if (check->type() == maintenance) {
      made->enabled = false;
    } else if (check->status() == pb::CheckRecord::WARNING) {
      weight = one.what->weight_warning();
    } else if (check->status() == pb::CheckRecord::CRITICAL) {
      made->healthy = false;
      const wall_time since{milliseconds{check->critical_since_ms()}};
      const auto at = now + (std::min(since, wall) - wall) + critical_kept;
      out.lapses_at = std::min(out.lapses_at.value_or(at), at);
    }
  }
  made->weight = std::clamp(weight, 1U, service_weight_max);
  out.registered = std::move(made);
  return out;
}

template <class Map>
bool has_mark_of_copy(const Map& metadata) {
  return std::ranges::any_of(
      metadata, [](const auto& each) { return marks_copy(each.first); });
}

} // namespace

naming::metadata_map metadata_of(const pb::HostedServiceRecord& service) {
  // The last entry of a key counts: metadata, then the first tag, then this.
  std::vector<naming::metadata_map::value_type> all{{source_key, "consul"}};
  for (auto n = service.tags_size(); n-- > 0;) {
    const std::string_view tag = service.tags(n);
    if (const auto at = tag.find('='); at != tag.npos && at != 0)
      all.emplace_back(tag.substr(0, at), tag.substr(at + 1));
  }
  for (const auto& each : service.meta())
    all.emplace_back(each.first, each.second);
  const auto tags = write_tags({service.tags().begin(), service.tags().end()});
  if (!service.tags().empty())
    all.emplace_back(tags_key, tags);
  return naming::metadata_map::from(std::move(all));
}

std::string_view ip_of(const instance& instance) {
  if (looks_like_ip(instance.what->address()))
    return instance.what->address();
  return instance.what->resolved_address().empty()
             ? instance.on->record->address()
             : instance.what->resolved_address();
}

bool is_for_services(const pb::HostedServiceRecord& service) {
  return service.port() != 0 && service.port() <= port_max
         && service.kind().empty() && service.name() != server_service
         && can_be_asked_for(service.name())
         && !has_mark_of_copy(service.meta())
         && std::ranges::none_of(service.tags(), [](std::string_view tag) {
              return marks_copy(tag.substr(0, tag.find('=')));
            });
}

bool is_for_catalog(const naming::hosted_instance& instance) {
  const auto& shown = *instance.shown;
  return !instance.is_from_catalog() && shown.port != 0 && shown.enabled
         && shown.weight > 0 && !has_mark_of_copy(shown.metadata);
}

void visit_changed(
    const service* before, const service* after,
    const std::function<void(const instance*, const instance*)>& visit) {
  const shared_list<instance> none;
  (after ? after->instances : none)
      .compare_with(before ? before->instances : none, is_listed_before,
                    [&](const instance* was, const instance* is) {
                      if (!was || !is || *was != *is)
                        visit(was, is);
                    });
}

naming::catalog_changes changes_for(const service_key& of,
                                    const service* before, const service* after,
                                    wall_time wall, steady_time now) {
  naming::catalog_changes out;
  const auto name = name_in_catalog(of.view());
  if (parse_catalog_name(name) != of.view())
    return out;
  visit_changed(before, after, [&](const instance* was, const instance* is) {
    const auto& one = is ? *is : *was;
    auto& change = out.emplace_back();
    change.first = key_codec::encode(one.on->name, one.what->id());
    if (is && is->what->name() == name && is_for_services(*is->what))
      change.second = instance_for(*is, wall, now);
  });
  return out;
}

bool has_warning(const naming::instance& instance) {
  return instance.healthy
         && instance.metadata.get(status_key) == warning_status;
}

std::string id_in_catalog(std::string_view name,
                          const naming::instance& instance) {
  auto out = std::string(derived_id_prefix).append(name) + '-'
             + std::to_string(instance.port);
  return instance.cluster == default_cluster ? out
                                             : out + '-' + instance.cluster;
}

std::uint32_t weight_in_catalog(const naming::instance& instance) {
  return static_cast<std::uint32_t>(
      std::clamp(instance.weight + 0.5, 1.0, catalog_weight_max));
}

pb::HostedServiceRecord service_record(std::string_view host,
                                       std::string_view name,
                                       const naming::instance& instance,
                                       const std::vector<std::string>& tags) {
  pb::HostedServiceRecord out;
  out.set_host(std::string(host));
  out.set_id(id_in_catalog(name, instance));
  out.set_name(std::string(name));
  out.set_address(std::string(instance.ip));
  out.set_port(instance.port);
  // The instance's own tags come last, because the later of two tags wins.
  out.mutable_tags()->Add(tags.begin(), tags.end());
  if (const auto own = instance.metadata.find(tags_key);
      own != instance.metadata.end())
    for (auto& tag : read_tags(own->second))
      out.add_tags(std::move(tag));
  auto& meta = *out.mutable_meta();
  for (const auto& [key, value] : instance.metadata)
    meta[std::string(key)] = value;
  // A synced instance names the system that it comes from.
  if (!instance.metadata.contains("muster.source"))
    meta[std::string(source_key)] = "nacos";
  if (instance.cluster != default_cluster)
    meta["nacos-cluster"] = instance.cluster;
  out.set_weight_passing(weight_in_catalog(instance));
  out.set_weight_warning(has_warning(instance) ? out.weight_passing() : 1);
  return out;
}

pb::CheckRecord check_record(const pb::HostedServiceRecord& of, bool healthy) {
  pb::CheckRecord out;
  out.set_host(of.host());
  out.set_id("service:" + of.id());
  out.set_name("Service '" + of.name() + "' check");
  out.set_status(healthy ? pb::CheckRecord::PASSING
                         : pb::CheckRecord::CRITICAL);
  out.set_output(healthy ? "Healthy in Nacos" : "Unhealthy in Nacos");
  if (const auto status = of.meta().find(std::string(status_key));
      healthy && status != of.meta().end()
      && status->second == warning_status) {
    out.set_status(pb::CheckRecord::WARNING);
    out.set_output("Healthy in Nacos, with a warning");
  }
  out.set_service_id(of.id());
  out.set_service_name(of.name());
  *out.mutable_service_tags() = of.tags();
  return out;
}

pb::HostRecord implicit_host(std::string_view address, std::string_view name) {
  pb::HostRecord out;
  out.set_name(name.empty() ? host_name_of(address) : std::string(name));
  out.set_address(std::string(address));
  // Traefik distinguishes instances by their node IDs.
  auto id = plain_md5_hex(model::catalog::lower(out.name()));
  for (const std::size_t at : {8U, 13U, 18U, 23U})
    id.insert(at, 1, '-');
  out.set_id(std::move(id));
  out.set_is_implicit(true);
  return out;
}

pb::CheckRecord alive_check(std::string_view host) {
  pb::CheckRecord out;
  out.set_host(std::string(host));
  out.set_id(std::string(model::catalog::host_is_alive));
  out.set_name("Serf Health Status");
  out.set_status(pb::CheckRecord::PASSING);
  out.set_output("Agent alive and reachable");
  return out;
}

} // namespace muster::catalog
