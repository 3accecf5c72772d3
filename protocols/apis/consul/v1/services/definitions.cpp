#include "protocols/apis/consul/v1/services/definitions.hpp"

#include <algorithm>

#include "actors/core/base/ip_address.hpp"
#include "protocols/apis/consul/v1/base/lengths.hpp"
#include "protocols/apis/consul/v1/services/agent_state.hpp"
#include "protocols/apis/consul/v1/services/records.hpp"

namespace muster::consul::v1 {

namespace {

using namespace std::chrono_literals;

constexpr std::size_t meta_pairs_max = 64;
constexpr std::size_t meta_key_max = 128;
constexpr std::size_t meta_value_max = 512;
constexpr std::int64_t output_bytes_max = 65'536;
constexpr std::size_t check_headers_max = 256;
constexpr std::size_t header_name_length_max = 256;

constexpr field probe_fields[] = {
    {"CheckID|ID"},
    {"Name"},
    {"Notes"},
    {"Status"},
    {"ServiceID|service_id"},
    {"Token"},
    {"Args|ScriptArgs|script_args", as::texts},
    {"DockerContainerID|docker_container_id"},
    {"Shell"},
    {"OSService"},
    {"HTTP"},
    {"Header", as::anything},
    {"Method"},
    {"Body"},
    {"DisableRedirects|disable_redirects", as::flag},
    {"TCP"},
    {"TCPUseTLS|tcp_use_tls", as::flag},
    {"UDP"},
    {"GRPC"},
    {"GRPCUseTLS|grpc_use_tls", as::flag},
    {"H2PING"},
    {"H2PingUseTLS|h2ping_use_tls", as::flag},
    {"TLSServerName|tls_server_name"},
    {"TLSSkipVerify|tls_skip_verify", as::flag},
    {"AliasNode"},
    {"AliasService"},
    {"Interval", as::duration},
    {"Timeout", as::duration},
    {"TTL", as::duration},
    {"SuccessBeforePassing", as::integer},
    {"FailuresBeforeWarning", as::integer},
    {"FailuresBeforeCritical", as::integer},
    {"OutputMaxSize", as::integer},
    {"DeregisterCriticalServiceAfter|deregister_critical_service_after",
     as::duration}};
constexpr field agent_service_fields[] = {
    {"Kind"},
    {"ID"},
    {"Name"},
    {"Tags", as::texts},
    {"Address"},
    {"TaggedAddresses|tagged_addresses", as::object_map, address_fields},
    {"Meta", as::text_map},
    {"Port", as::integer},
    {"Ports", as::objects, port_fields},
    {"SocketPath"},
    {"Check", as::object, probe_fields},
    {"Checks", as::objects, probe_fields},
    {"Weights", as::object, weight_fields},
    {"Token"},
    {"EnableTagOverride|enable_tag_override", as::flag},
    {"Locality", as::object, locality_fields},
    {"Proxy", as::object, proxy_fields},
    {"AI", as::anything},
    {"Connect", as::object, connect_fields}};

nanoseconds span_of(const json::object& given, std::string_view name) {
  return std::max(nanoseconds{integer_of(given, name)}, 0ns);
}

std::uint64_t to_ms(nanoseconds span) {
  return static_cast<std::uint64_t>(
      std::chrono::ceil<milliseconds>(span).count());
}

std::uint32_t count_of(const json::object& given, std::string_view name) {
  return static_cast<std::uint32_t>(
      std::clamp<std::int64_t>(integer_of(given, name), 0, output_bytes_max));
}

/// Returns the field that names the check's target, or else `TTL` or `Alias`.
std::string kind_of(const call& c, const json::object& given) {
  const auto set = without_empty(given);
  const auto invalid = [](const std::string& why) {
    refuse(400, "Invalid check: " + why);
  };
  const bool has_interval = span_of(set, "Interval") > 0ns;
  const bool has_ttl = span_of(set, "TTL") > 0ns;
  if (has_interval && has_ttl)
    invalid("Interval and TTL cannot both be specified");
  for (const std::string_view each :
       {"Args", "OSService", "GRPC", "HTTP", "TCP", "UDP", "H2PING"}) {
    if (!set.contains(each))
      continue;
    if (!has_interval)
      invalid("Interval must be > 0 for Script, HTTP, H2PING, TCP, UDP or "
              "OSService checks");
    if (each == "Args" && !c.at.runs_scripts)
      refuse(500, "Scripts are disabled on this agent from remote calls; to "
                  "enable, configure 'enable_script_checks' to true");
    if (each == "OSService")
      invalid("OSService checks need an agent on their host");
    return std::string(each);
  }
  const bool is_alias =
      set.contains("AliasNode") || set.contains("AliasService");
  if (is_alias == has_ttl)
    invalid(is_alias ? "TTL must be not be set for Alias checks"
                     : "TTL must be > 0 for TTL checks");
  return is_alias ? "Alias" : "TTL";
}

void read_headers(const json::object& given, pb::Probe& into) {
  const auto& all = object_at(given, "Header");
  for (const auto& each : all) {
    if (!each.value().is_array())
      refuse(400, "Invalid check: Header " + quote(each.key())
                      + " must be a list of strings");
    limit_length("A header name", each.key(), header_name_length_max);
    limit_count("The check",
                static_cast<std::size_t>(into.headers_size())
                    + each.value().get_array().size(),
                check_headers_max, "headers");
    for (auto& value : strings_at(each.value(), {})) {
      auto& one = *into.add_headers();
      one.set_name(std::string(each.key()));
      one.set_value(std::move(value));
    }
  }
}

pb::Probe read_probe(const call& c, const json::object& given,
                     const std::string& sort) {
  pb::Probe out;
  const bool is_script = sort == "Args";
  out.set_target(is_script
                     ? json::serialize(json::object{{sort, given.at(sort)}})
                     : string_at(given, sort));
  out.set_method(string_at(given, "Method"));
  out.set_body(string_at(given, "Body"));
  read_headers(given, out);
  out.set_uses_tls(sort == "H2PING" ? !given.contains("H2PingUseTLS")
                                          || flag_at(given, "H2PingUseTLS")
                                    : flag_at(given, sort + "UseTLS"));
  out.set_disable_redirects(flag_at(given, "DisableRedirects"));
  out.set_tls_skip_verify(flag_at(given, "TLSSkipVerify"));
  out.set_tls_server_name(string_at(given, "TLSServerName"));
  const auto timeout = span_of(given, "Timeout");
  out.set_timeout_ms(to_ms(timeout > 0ns ? timeout : is_script ? 30s : 10s));
  out.set_interval_ms(
      to_ms(std::max<nanoseconds>(span_of(given, "Interval"), 1s)));
  out.set_ttl_ms(to_ms(span_of(given, "TTL")));
  out.set_success_before_passing(count_of(given, "SuccessBeforePassing"));
  out.set_failures_before_critical(count_of(given, "FailuresBeforeCritical"));
  const auto warns = count_of(given, "FailuresBeforeWarning");
  if (warns > out.failures_before_critical())
    refuse(400, "Invalid check: FailuresBeforeWarning can't be higher than "
                "FailuresBeforeCritical");
  out.set_failures_before_warning(warns != 0 ? warns
                                             : out.failures_before_critical());
  const auto bytes = count_of(given, "OutputMaxSize");
  out.set_output_bytes_max(bytes != 0 ? bytes : output_bytes_default);
  if (const auto kept = span_of(given, "DeregisterCriticalServiceAfter");
      kept > 0ns)
    out.set_deregister_after_ms(
        to_ms(std::max<nanoseconds>(kept, c.at.deregister_after_min)));
  out.set_alias_host(string_at(given, "AliasNode"));
  out.set_alias_service(string_at(given, "AliasService"));
  return out;
}

pb::CheckRecord read_agent_check(const call& c, const json::object& given,
                                 bool is_in_service) {
  pb::CheckRecord out;
  const auto word = string_at(given, "Status");
  if (const auto status = read_status(word))
    out.set_status(*status);
  else if (!word.empty())
    refuse(400, is_in_service
                    ? "Status for checks must 'passing', 'warning', 'critical'"
                    : "Bad check status");
  const auto sort = kind_of(c, given);
  out.set_by_agent(true);
  out.set_id(string_at(given, "CheckID"));
  out.set_name(string_at(given, "Name"));
  out.set_notes(string_at(given, "Notes"));
  out.set_service_id(string_at(given, "ServiceID"));
  out.set_type(sort == "Args" ? std::string(script_check)
                              : groups::lower(sort));
  *out.mutable_probe() = read_probe(c, given, sort);
  limit_length("Check Notes", out.notes(), notes_length_max);
  limit_record("The check", out);
  authorize_alias(c, out.probe());
  const auto text = [&](std::string_view name) {
    const auto span = span_of(given, name);
    return span == 0ns && is_in_service ? "" : duration_text(span);
  };
  out.set_interval(text("Interval"));
  out.set_timeout(text("Timeout"));
  return out;
}

void check_meta(const json::object& given) {
  const auto all = pairs_of(given, "Meta");
  if (all.size() > meta_pairs_max)
    refuse(400, "Invalid Service Meta: Node metadata cannot contain more than "
                "64 key/value pairs");
  for (const auto& [key, value] : all) {
    const std::string_view fault =
        key.empty()                 ? "Key cannot be blank"
        : !is_made_of(key, "_-")    ? "Key contains invalid characters"
        : key.size() > meta_key_max ? "Key is too long (limit: 128 characters)"
        : key.starts_with("consul-")
            ? "Key prefix 'consul-' is reserved for internal use"
        : value.size() > meta_value_max
            ? "Value is too long (limit: 512 characters)"
            : "";
    if (!fault.empty())
      refuse(400, "Invalid Service Meta: Couldn't load metadata pair ('" + key
                      + "', '" + value + "'): " + std::string(fault));
  }
}

/// Clients send an empty check to mean that there is none.
std::vector<json::object> checks_in(const json::object& service) {
  auto all = objects_of(service, "Checks");
  all.insert(all.begin(), object_at(service, "Check"));
  std::erase_if(all,
                [](const auto& one) { return without_empty(one).empty(); });
  return all;
}

pb::HostedServiceRecord& add_service(const call& c, const json::object& given,
                                     pb::Registration& into) {
  if (string_at(given, "Name").empty())
    refuse(400, "Missing service name");
  auto& out = *into.add_services() = read_service(given, 400);
  check_meta(given);
  out.set_by_agent(true);
  if (const auto ip = ip_address::parse(out.address())) {
    pb::TaggedAddress own;
    own.set_address(out.address());
    own.set_port(out.port());
    for (const std::string side : {"lan", "wan"})
      out.mutable_tagged_addresses()->insert(
          {side + (ip->v6 ? "_ipv6" : "_ipv4"), own});
  }
  const auto checks = checks_in(given);
  limit_count("The service", checks.size(), registered_checks_max, "checks");
  for (std::size_t at = 0; at < checks.size(); ++at) {
    auto& check = *into.add_checks() = read_agent_check(c, checks[at], true);
    check.set_service_id(out.id());
    if (check.id().empty())
      check.set_id("service:" + out.id()
                   + (checks.size() > 1 ? ':' + std::to_string(at + 1) : ""));
    if (check.name().empty())
      check.set_name("Service '" + out.name() + "' check");
  }
  return out;
}

std::uint32_t port_for_sidecar(const catalog::host* on, const std::string& id) {
  if (!on)
    return groups::first_sidecar_port;
  const auto known = on->services.get(id);
  return known ? known->port() : on->free_sidecar_port();
}

/// What it does not say follows from its service.
json::object complete_sidecar(json::object out, const json::object& service,
                              const pb::HostedServiceRecord& record,
                              const catalog::host* on) {
  const auto& service_id = record.id();
  const auto name = string_at(service, "Name");
  const auto id = service_id + "-sidecar-proxy";
  out["ID"] = id;
  out.emplace("Kind", proxy_kind);
  out.emplace("Name", name + "-sidecar-proxy");
  out.emplace("Port", std::int64_t{port_for_sidecar(on, id)});
  for (const auto* inherited : {"Address", "Tags", "Meta"})
    if (service.contains(inherited))
      out.emplace(inherited, service.at(inherited));
  auto proxy = without_empty(object_at(out, "Proxy"));
  proxy.emplace("DestinationServiceName", name);
  proxy.emplace("DestinationServiceID", service_id);
  proxy.emplace("LocalServiceAddress", "127.0.0.1");
  proxy.emplace("LocalServicePort", std::int64_t{record.port()});
  out["Proxy"] = std::move(proxy);
  if (checks_in(out).empty())
    out["Checks"] = json::array{
        {{"Name", "Connect Sidecar Listening"},
         {"TCP", "127.0.0.1:" + std::to_string(integer_of(out, "Port"))},
         {"Interval", nanoseconds(10s).count()}},
        {{"Name", "Connect Sidecar Aliasing " + service_id},
         {"AliasService", service_id}}};
  return out;
}

} // namespace

std::optional<sidecar_port> read_service_definition(const call& c,
                                                    pb::Registration& into) {
  const auto given = read_body(c, agent_service_fields);
  const auto& service = add_service(c, given, into);
  keep_on_known_host(c, into);
  const auto* sent = object_at(given, "Connect").if_contains("SidecarService");
  if (!sent)
    return std::nullopt;
  const auto sidecar = without_empty(read_object(*sent, agent_service_fields));
  const auto on = c.stored->find_host(into.host().name());
  const auto first_check = into.checks_size();
  auto& added =
      add_service(c, complete_sidecar(sidecar, given, service, on.get()), into);
  added.set_sidecar_of(service.id());
  if (sidecar.contains("Port"))
    return std::nullopt;
  sidecar_port out;
  for (const auto& each : added.tagged_addresses())
    if (!object_at(sidecar, "TaggedAddresses").contains(each.first))
      out.add_tagged_addresses(each.first);
  if (checks_in(sidecar).empty())
    out.set_check_id(into.checks(first_check).id());
  return out;
}

void authorize_alias(const call& c, const pb::Probe& probe) {
  if (probe.alias_host().empty())
    return;
  c.require(action::read, kind::node, probe.alias_host());
  if (const auto on = c.stored->find_host(probe.alias_host());
      on && on->services.contains(probe.alias_service()))
    c.require(action::read, kind::service,
              on->services.at(probe.alias_service())->name());
}

pb::CheckRecord read_check_definition(const call& c) {
  const auto given = read_body(c, probe_fields);
  if (string_at(given, "Name").empty())
    refuse(400, "Missing check name");
  auto out = read_agent_check(c, given, false);
  if (out.id().empty())
    out.set_id(out.name());
  return out;
}

} // namespace muster::consul::v1
