#include "protocols/apis/xds/mapping/endpoints.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <map>
#include <tuple>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/ip_address.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/apis/xds/mapping/wire_values.hpp"
#include "protocols/base/filter/literals.hpp"
#include "xds/cluster.pb.h"

namespace muster::xds {

namespace {

/// An instance of weight 1 gets this one, so that 0.01 still has an effect.
constexpr double weight_scale = 100;
constexpr double instance_weight_max = 10'000;
constexpr std::uint32_t envoy_priority_max = 128;
constexpr std::size_t instance_problems_max = 5;
constexpr std::uint32_t healthy_status = 1;
constexpr std::uint32_t unhealthy_status = 2;

/// Returns "" if it is not an IP address.
std::string shortest_ip(std::string_view text) {
  if (text.starts_with('[') && text.ends_with(']'))
    text = text.substr(1, text.size() - 2);
  return ip_address::parse(text).transform(&ip_address::text).value_or("");
}

bool is_host_name(std::string_view text) {
  return text.size() < 254 && ascii::is_made_of(text, "-._")
         && std::ranges::any_of(text, &ascii::is_alpha);
}

locality locality_of(const naming::instance& one,
                     const naming::metadata_map& of_service) {
  std::array parts{one.metadata.get("region"), one.metadata.get("zone"),
                   one.metadata.get("subzone")};
  if (std::ranges::all_of(parts, &std::string_view::empty)
      && one.cluster != default_cluster) {
    std::string_view rest = one.cluster;
    parts[0] =
        rest.contains('/') ? take_until(rest, '/') : of_service.get("region");
    parts[1] = take_until(rest, '/');
    parts[2] = rest;
  }
  return {to_utf8(parts[0]), to_utf8(parts[1]), to_utf8(parts[2])};
}

/// gRPC rejects an address that occurs twice.
void drop_duplicates(std::vector<endpoint>& all) {
  const auto address = [](const endpoint& one) {
    return std::tie(one.address, one.port);
  };
  std::ranges::stable_sort(all, [&](const endpoint& a, const endpoint& b) {
    return std::pair(address(a), !a.is_healthy)
           < std::pair(address(b), !b.is_healthy);
  });
  all.erase(std::ranges::unique(all, {}, address).begin(), all.end());
}

void limit_weights(std::vector<endpoint>& all) {
  constexpr std::uint64_t sum_max = std::numeric_limits<std::uint32_t>::max();
  std::uint64_t sum = 0;
  for (const auto& one : all)
    sum += one.weight;
  if (sum <= sum_max)
    return;
  // Half of the range is left for the weights that are rounded up to 1.
  const auto divisor = static_cast<std::uint32_t>(sum / (sum_max / 2) + 1);
  for (auto& one : all)
    one.weight = std::max(one.weight / divisor, 1U);
}

std::uint16_t grpc_port_of(const endpoint& one) {
  const auto text = one.source->shown->metadata.get("gRPC_port");
  const auto port = parse_number<std::uint16_t>(text).value_or(0);
  return port != 0 ? port : one.port;
}

/// A key such as `envoy.transport_socket_match.tls` is also given to the filter
/// that it names.
void add_metadata(const naming::metadata_map& from, wire::LbEndpoint& to) {
  std::map<std::string, std::map<std::string, std::string>> filters;
  for (const auto& [key, value] : from) {
    filters["envoy.lb"].emplace(to_utf8(key), to_utf8(value));
    if (const auto dot = key.rfind('.');
        key.starts_with("envoy.") || key.starts_with("istio."))
      filters[to_utf8(key.substr(0, dot))].insert_or_assign(
          to_utf8(key.substr(dot + 1)), to_utf8(value));
  }
  for (const auto& [name, fields] : filters) {
    auto& made = *to.mutable_metadata()->add_filter_metadata();
    made.set_key(name);
    for (const auto& [key, value] : fields) {
      auto& field = *made.mutable_value()->add_fields();
      field.set_key(key);
      field.mutable_value()->set_string_value(value);
    }
  }
}

} // namespace

std::vector<endpoint> endpoints_of(const naming::service_view& service,
                                   std::vector<std::string>& problems) {
  const auto report = [&problems,
                       limit = problems.size() + instance_problems_max](
                          const naming::instance& one, std::string_view what) {
    if (problems.size() < limit)
      problems.push_back("the instance " + filter::quote(one.ip) + ", port "
                         + std::to_string(one.port) + ", " + std::string(what));
  };
  auto shown = naming::select(service, {});
  const bool has_remote =
      !service.remote.empty() && service.uses_remote != naming::remote_use::off;
  // The client fails over by itself, so it always gets the remote instances.
  if (has_remote) {
    shown.hosts.insert(shown.hosts.end(), service.remote.begin(),
                       service.remote.end());
    shown.protect =
        shown.protect && std::ranges::none_of(service.remote, [](auto& host) {
          return host->shown->healthy;
        });
  }
  const auto priority_max = envoy_priority_max - (has_remote ? 1 : 0);
  std::vector<endpoint> out;
  out.reserve(shown.hosts.size());
  for (const auto& host : shown.hosts) {
    const auto& one = *host->shown;
    if (std::isnan(one.weight) || one.weight <= 0)
      continue;
    endpoint made{host, shortest_ip(one.ip)};
    made.is_host_name = made.address.empty();
    if (one.port == 0 || (made.is_host_name && !is_host_name(one.ip))) {
      report(one, "is left out because its address is invalid");
      continue;
    }
    if (made.is_host_name)
      made.address = ascii::lower(one.ip);
    made.port = one.port;
    made.is_healthy = one.healthy || shown.protect;
    const auto scaled =
        std::min(one.weight, instance_weight_max) * weight_scale;
    made.weight = std::max(static_cast<std::uint32_t>(std::lround(scaled)), 1U);
    if (const auto text = one.metadata.get("priority"); !text.empty()) {
      const auto priority = parse_number<std::uint32_t>(text);
      if (!priority)
        report(one, "has a priority that is not a whole number");
      made.priority = std::min(priority.value_or(0), priority_max);
    }
    made.place = locality_of(one, service.definition.metadata);
    if (host->is_remote()) {
      made.place.region = one.metadata.get(naming::datacenter_key);
      if (service.uses_remote == naming::remote_use::failover)
        made.priority = envoy_priority_max;
    }
    out.push_back(std::move(made));
  }
  drop_duplicates(out);
  normalize(out);
  return out;
}

void normalize(std::vector<endpoint>& all) {
  limit_weights(all);
  std::ranges::stable_sort(all, [](const endpoint& a, const endpoint& b) {
    return std::tie(a.priority, a.place) < std::tie(b.priority, b.place);
  });
}

bool has_grpc_port(const endpoint& endpoint) {
  return grpc_port_of(endpoint) != endpoint.port;
}

void use_grpc_ports(std::vector<endpoint>& all) {
  for (auto& one : all)
    one.port = grpc_port_of(one);
  drop_duplicates(all);
  normalize(all);
}

void add_endpoints(std::span<const endpoint> all,
                   wire::ClusterLoadAssignment& to) {
  wire::LocalityLbEndpoints* group = nullptr;
  const endpoint* previous = nullptr;
  std::uint32_t rank = 0; // gRPC rejects gaps between priorities
  for (const auto& one : all) {
    const bool is_lower =
        previous != nullptr && previous->priority != one.priority;
    if (previous == nullptr || is_lower || previous->place != one.place) {
      rank += is_lower ? 1U : 0U;
      group = to.add_endpoints();
      group->set_priority(rank);
      group->mutable_locality()->set_region(one.place.region);
      group->mutable_locality()->set_zone(one.place.zone);
      group->mutable_locality()->set_sub_zone(one.place.sub_zone);
    }
    previous = &one;
    auto& sum = *group->mutable_load_balancing_weight();
    sum.set_value(sum.value() + one.weight);
    auto& made = *group->add_lb_endpoints();
    set_address(*made.mutable_endpoint()->mutable_address(), one.address,
                one.port);
    made.set_health_status(one.is_healthy ? healthy_status : unhealthy_status);
    made.mutable_load_balancing_weight()->set_value(one.weight);
    add_metadata(one.source->shown->metadata, made);
  }
}

} // namespace muster::xds
