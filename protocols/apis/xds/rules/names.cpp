#include "protocols/apis/xds/rules/names.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/percent.hpp"
#include "actors/core/base/split.hpp"

namespace muster::xds {

namespace {

constexpr std::string_view group_separator = "@@";
constexpr std::string_view dashed_group = "DEFAULT-GROUP";
constexpr std::size_t group_labels_max = 4;
constexpr std::string_view kubernetes_default = "default";
constexpr std::string_view consul_suffix = ".service.consul";
/// Envoy reads a resource name with this prefix as a URL.
constexpr std::string_view url_scheme = "xdstp:";
/// Envoy's bootstrap file has a cluster of this name, which CDS cannot replace.
constexpr std::string_view bootstrap_cluster = "muster";

bool remove_suffix(std::string_view& text, std::string_view suffix) {
  const bool is_there = text.ends_with(suffix);
  text.remove_suffix(is_there ? suffix.size() : 0);
  return is_there;
}

std::string escaped_part(std::string_view part) {
  constexpr std::string_view reserved = "%/@|*";
  std::string out;
  for (const char c : part)
    if (c > ' ' && c <= '~' && !reserved.contains(c))
      out += c;
    else
      out += percent_encode({&c, 1});
  if (out.starts_with(url_scheme))
    out.replace(url_scheme.size() - 1, 1, "%3A");
  return out;
}

void add_host_readings(std::string_view host, std::vector<service_key>& to) {
  const auto last = host.rfind('.');
  if (last == std::string_view::npos)
    return;
  const auto rest = host.substr(0, last);
  auto dot = rest.size();
  for (std::size_t labels = 0; labels < group_labels_max; ++labels) {
    dot = rest.substr(0, dot).rfind('.');
    if (dot == std::string_view::npos)
      return;
    const auto group = rest.substr(dot + 1);
    to.push_back({percent_decode(host.substr(last + 1)),
                  percent_decode(group == dashed_group ? default_group : group),
                  percent_decode(rest.substr(0, dot))});
    // Resolvers and URL parsers turn a host into lower case.
    if (group == "default-group" || group == "default_group")
      to.push_back(
          {to.back().space, std::string(default_group), to.back().service});
  }
}

} // namespace

std::string canonical_name(const service_key& service) {
  std::string out;
  if (service.space != public_namespace)
    out.append(escaped_part(service.space)).append("/");
  if (service.group != default_group
      || (out.empty() && service.service == bootstrap_cluster))
    out.append(escaped_part(service.group)).append(group_separator);
  return out.append(escaped_part(service.service));
}

std::string cluster_name(const service_key& service, std::string_view subset) {
  return canonical_name(service)
      .append(subset.empty() ? "" : "|")
      .append(subset);
}

service_key parse_name(std::string_view name, std::string_view space) {
  service_key out{std::string(space), std::string(default_group), {}};
  if (name.contains('/'))
    out.space = percent_decode(take_until(name, '/'));
  if (const auto at = name.find(group_separator); at != name.npos) {
    out.group = percent_decode(name.substr(0, at));
    name.remove_prefix(at + group_separator.size());
  }
  out.service = percent_decode(name);
  return out;
}

std::string full_host(const service_key& service, bool with_dash) {
  const bool is_dashed = with_dash && service.group == default_group;
  return escaped_part(service.service) + '.'
         + escaped_part(is_dashed ? dashed_group : service.group) + '.'
         + escaped_part(service.space);
}

std::vector<service_key> parse_full_host(std::string_view host,
                                         std::string_view domain_suffix) {
  std::vector<service_key> out;
  if (host.contains('/') || host.contains('@'))
    return out;
  if (host.ends_with("." + std::string(domain_suffix)))
    add_host_readings(host.substr(0, host.size() - domain_suffix.size() - 1),
                      out);
  add_host_readings(host, out);
  return out;
}

std::vector<std::string> platform_hosts(const service_key& service) {
  if (service.group != default_group)
    return {};
  const auto name = escaped_part(service.service);
  if (service.space != public_namespace)
    return {name + '.' + escaped_part(service.space) + ".svc.cluster.local"};
  return {name + ".default.svc.cluster.local",
          name + std::string(consul_suffix)};
}

std::optional<service_key> parse_platform_host(std::string_view host) {
  service_key out{
      std::string(public_namespace), std::string(default_group), {}};
  if (!remove_suffix(host, consul_suffix)) {
    remove_suffix(host, ".cluster.local");
    if (!remove_suffix(host, ".svc") || !host.contains('.'))
      return std::nullopt;
    const auto space = host.substr(host.rfind('.') + 1);
    host.remove_suffix(space.size() + 1);
    if (space != kubernetes_default)
      out.space = space;
  }
  out.service = host;
  return host.empty() ? std::nullopt : std::optional(std::move(out));
}

std::vector<service_key> parse_short_host(std::string_view host,
                                          std::string_view space) {
  std::vector<service_key> out;
  const auto dot = host.rfind('.');
  if (dot == std::string_view::npos || dot == 0)
    return out;
  const auto last = host.substr(dot + 1);
  const std::string name(host.substr(0, dot));
  if (names_namespace(last, space) || last == dashed_group)
    out.push_back({std::string(space), std::string(default_group), name});
  out.push_back({std::string(space), std::string(last), name});
  return out;
}

bool names_namespace(std::string_view name, std::string_view space) {
  return name == space
         || (name == kubernetes_default && space == public_namespace);
}

std::string_view without_port(std::string_view host) noexcept {
  const auto end = host.find_last_not_of("0123456789");
  return end != std::string_view::npos && end + 1 < host.size()
                 && host[end] == ':'
             ? host.substr(0, end)
             : host;
}

cluster_reference split_cluster_name(std::string_view name) noexcept {
  const auto first = take_until(name, '|');
  if (first != "outbound" || std::ranges::count(name, '|') != 2)
    return {first, name};
  take_until(name, '|');
  const auto subset = take_until(name, '|');
  return {name, subset};
}

std::uint64_t key_of_name(std::string_view name) {
  auto core = split_cluster_name(name).service;
  while (core.ends_with(route_suffix))
    core.remove_suffix(route_suffix.size());
  core.remove_prefix(core.find_last_of("/@") + 1);
  // A client may encode more characters than it has to.
  const auto plain = ascii::lower(percent_decode(core));
  // A service's own name can end like one of its aliases.
  core = plain;
  for (std::size_t size = 0; std::exchange(size, core.size()) != core.size();) {
    core = without_port(core);
    if (const auto on_platform = parse_platform_host(core))
      core = core.substr(0, on_platform->service.size());
  }
  return std::hash<std::string_view>{}(core);
}

void add_keys_of(const service_key& service, std::string_view domain_suffix,
                 std::vector<std::uint64_t>& to) {
  to.push_back(key_of_name(escaped_part(service.service)));
  for (const bool with_dash : {false, true}) {
    auto host = full_host(service, with_dash);
    to.push_back(key_of_name(host));
    to.push_back(key_of_name(host.append(".").append(domain_suffix)));
  }
}

std::optional<balancing> balancing_named(std::string_view name) {
  static constexpr std::pair<std::string_view, balancing> known[] = {
      {"round_robin", balancing::round_robin},
      {"least_request", balancing::least_request},
      {"least_conn", balancing::least_request},
      {"random", balancing::random},
      {"ring_hash", balancing::ring_hash},
      {"consistent_hash", balancing::ring_hash},
      {"maglev", balancing::maglev}};
  for (const auto& [text, value] : known)
    if (ascii::equal_ignoring_case(text, name))
      return value;
  return std::nullopt;
}

bool is_http2_protocol(std::string_view name) {
  static constexpr std::string_view known[] = {"grpc", "triple", "tri", "h2",
                                               "http2"};
  return std::ranges::any_of(known, [name](std::string_view one) {
    return ascii::equal_ignoring_case(one, name);
  });
}

} // namespace muster::xds
