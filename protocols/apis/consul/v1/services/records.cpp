#include "protocols/apis/consul/v1/services/records.hpp"

#include <algorithm>

#include "actors/core/base/ip_address.hpp"
#include "actors/core/base/qualified_name.hpp"
#include "protocols/apis/consul/v1/base/lengths.hpp"
#include "protocols/apis/consul/v1/base/record_writes.hpp"

namespace muster::consul::v1 {

namespace {

constexpr std::int64_t port_max = 65'535;
/// The limit for all tags of a service, because each check stores a copy.
constexpr std::size_t tags_length_max = std::size_t{256} << 10U;
/// The default ID and name of a check contain those of its service.
constexpr std::size_t check_name_length_max = 2 * name_length_max;

std::string text_if_any(const json::object& given) {
  const auto set = without_empty(given);
  return set.empty() ? std::string{} : json::serialize(set);
}

void fill(google::protobuf::Map<std::string, std::string>& into,
          const json::object& given, std::string_view name) {
  for (auto& [key, value] : pairs_of(given, name))
    into[key] = std::move(value);
}

std::uint32_t port_of(const json::object& given, unsigned status) {
  const auto port = integer_of(given, "Port");
  if (port < 0 || port > port_max)
    refuse(status, "Invalid port " + std::to_string(port)
                       + ": must be between 0 and 65535");
  return static_cast<std::uint32_t>(port);
}

/// The Go client sends zeros if no weights are set.
void read_weights(const json::object& given, unsigned status,
                  pb::HostedServiceRecord& into) {
  auto passing = integer_of(given, "Passing");
  auto warning = integer_of(given, "Warning");
  if (passing == 0 && warning == 0)
    passing = warning = 1;
  if (passing < 1)
    refuse(status, "Invalid Weights: Passing must be greater than 0");
  if (warning < 0)
    refuse(status, "Invalid Weights: Warning must be greater or equal than 0");
  if (passing > port_max || warning > port_max)
    refuse(status, "Invalid Weights: DNS Weight must be between 0 and 65535");
  into.set_weight_passing(static_cast<std::uint32_t>(passing));
  into.set_weight_warning(static_cast<std::uint32_t>(warning));
}

void check_proxy(const pb::HostedServiceRecord& one, unsigned status) {
  std::vector<std::string> faults;
  if (one.port() == 0 && one.socket_path().empty())
    faults.emplace_back("Port or SocketPath must be set for a connect-proxy");
  if (mesh_name(one).empty())
    faults.emplace_back("Proxy.DestinationServiceName must be non-empty for "
                        "Connect proxy services");
  if (faults.empty())
    return;
  std::string text =
      faults.size() == 1 ? "1 error occurred:\n" : "2 errors occurred:\n";
  for (const auto& each : faults)
    text += "\t* " + each + '\n';
  refuse(status, "Validation failed: " + text + '\n');
}

/// Clients send these fields even if they are empty.
void refuse_enterprise_fields(const json::object& service, unsigned status) {
  const auto& proxy = object_at(service, "Proxy");
  if (service.contains("AI"))
    refuse(status, "AI services are a Consul Enterprise feature");
  if (!items_at(proxy, "LocalServicePorts").empty())
    refuse(status,
           "named service ports in the service mesh require Consul Enterprise");
  for (const auto& upstream : objects_of(proxy, "Upstreams"))
    if (!string_at(upstream, "DestinationPort").empty())
      refuse(status, "destination port routing requires Consul Enterprise");
}

void require_about(const call& c, const catalog::host& on,
                   const std::string& service_id) {
  if (service_id.empty())
    c.require(action::write, kind::node, on.record->name());
  else if (const auto one = on.services.find(service_id);
           one != on.services.end())
    c.require(action::write, kind::service, one->second->name());
}

reply propose(const call& c, pb::Registration what, reply said,
              registration_hook complete,
              const std::optional<sidecar_port>& port) {
  pb::CatalogBatch afterwards;
  if (complete)
    complete(c, what, afterwards);
  const bool is_in_mesh =
      port || std::ranges::any_of(what.services(), [](const auto& one) {
        return !mesh_name(one).empty();
      });
  pb::CatalogChange change;
  auto* registers = &change;
  if (is_in_mesh || !afterwards.changes().empty()) {
    registers = change.mutable_batch()->add_changes();
    change.mutable_batch()->MergeFrom(afterwards);
  }
  *registers->mutable_registration() = std::move(what);
  if (!is_in_mesh)
    return after(std::move(change), std::move(said));
  pb::ConsulWrite write;
  auto& mesh = *write.mutable_registration();
  for (const auto& each : registers->registration().services()) {
    const auto name = groups::lower(mesh_name(each));
    if (!c.stored->find_document(virtual_ips, name))
      limit_length("The entry's name", name);
    mesh.add_mesh_names(name);
  }
  mesh.set_first_virtual_ip(
      c.stored->documents().count_below(groups::document_key(virtual_ips)) + 1);
  if (port)
    *mesh.mutable_port() = *port;
  mesh.mutable_batch()->Swap(change.mutable_batch());
  return after(checked(c, std::move(write)), std::move(said));
}

} // namespace

std::optional<pb::CheckRecord::Status> read_status(std::string_view word) {
  if (word == "passing")
    return pb::CheckRecord::PASSING;
  if (word == "warning")
    return pb::CheckRecord::WARNING;
  if (word == "critical")
    return pb::CheckRecord::CRITICAL;
  return std::nullopt;
}

pb::HostRecord read_host(const json::object& input) {
  pb::HostRecord out;
  out.set_name(string_at(input, "Node"));
  out.set_id(groups::lower(string_at(input, "ID")));
  out.set_address(string_at(input, "Address"));
  fill(*out.mutable_tagged_addresses(), input, "TaggedAddresses");
  fill(*out.mutable_meta(), input, "Meta");
  fill(*out.mutable_meta(), input, "NodeMeta");
  out.set_is_meta_empty(
      out.meta().empty()
      && (input.contains("Meta") || input.contains("NodeMeta")));
  out.set_locality(text_if_any(object_at(input, "Locality")));
  limit_record("The node", out);
  return out;
}

pb::HostedServiceRecord read_service(const json::object& input,
                                     unsigned status) {
  pb::HostedServiceRecord out;
  out.set_name(string_at(input, input.contains("Name") ? "Name" : "Service"));
  out.set_id(string_at(input, "ID"));
  if (out.id().empty())
    out.set_id(out.name());
  limit_length("Service name", out.name());
  limit_length("Service ID", out.id());
  std::size_t tags_length = 0;
  for (auto& tag : strings_at(input, "Tags")) {
    tags_length += tag.size() + 1;
    out.add_tags(std::move(tag));
  }
  limit_count("The list of tags", tags_length, tags_length_max, "bytes");
  out.set_address(string_at(input, "Address"));
  limit_length("Service address", out.address());
  if (out.address() == "0.0.0.0" || out.address() == "::"
      || out.address() == "[::]")
    refuse(status, "Invalid service address");
  out.set_port(port_of(input, status));
  out.set_socket_path(string_at(input, "SocketPath"));
  for (const auto& each : object_at(input, "TaggedAddresses")) {
    auto& one = (*out.mutable_tagged_addresses())[std::string(each.key())];
    one.set_address(string_at(each.value().get_object(), "Address"));
    one.set_port(port_of(each.value().get_object(), status));
  }
  fill(*out.mutable_meta(), input, "Meta");
  out.set_is_meta_empty(out.meta().empty() && input.contains("Meta"));
  read_weights(object_at(input, "Weights"), status, out);
  out.set_enable_tag_override(flag_at(input, "EnableTagOverride"));
  out.set_kind(string_at(input, "Kind"));
  out.set_proxy(text_if_any(object_at(input, "Proxy")));
  if (flag_at(input, {"Connect", "Native"}))
    out.set_connect(R"({"Native":true})");
  out.set_locality(text_if_any(object_at(input, "Locality")));
  read_named_ports(input, status, out);
  refuse_enterprise_fields(input, status);
  limit_record("The service", out);
  if (out.kind() == proxy_kind)
    check_proxy(out, status);
  return out;
}

pb::CheckRecord read_check(const json::object& input) {
  pb::CheckRecord out;
  out.set_host(string_at(input, "Node"));
  out.set_name(string_at(input, "Name"));
  out.set_id(string_at(input, "CheckID"));
  if (out.id().empty())
    out.set_id(out.name());
  const auto word = string_at(input, "Status");
  if (const auto status = read_status(word))
    out.set_status(*status);
  else if (!word.empty())
    refuse(400, "Invalid check status: '" + word + "'");
  out.set_notes(string_at(input, "Notes"));
  out.set_output(string_at(input, "Output"));
  limit_length("Check Notes", out.notes(), notes_length_max);
  limit_length("Check Output", out.output(), notes_length_max);
  out.set_service_id(string_at(input, "ServiceID"));
  out.set_type(string_at(input, "Type"));
  out.set_interval(string_at(input, "Interval"));
  out.set_timeout(string_at(input, "Timeout"));
  auto definition = without_empty(object_at(input, "Definition"));
  for (const auto& each : definition_fields)
    if (each.is == as::duration && definition.contains(each.names))
      definition[each.names] =
          duration_text(nanoseconds{integer_of(definition, each.names)});
  for (const auto* type : {"GRPC", "HTTP", "TTL", "TCP", "UDP", "H2PING"})
    if (out.type().empty() && definition.contains(type))
      out.set_type(groups::lower(type));
  out.set_definition(text_if_any(definition));
  limit_record("The check", out);
  return out;
}

void authorize_host_write(const call& c, const pb::HostRecord& record) {
  if (record.name().empty())
    refuse(500, "Must provide node");
  limit_length("Node name", record.name());
  limit_length("Node address", record.address());
  if (const auto why = uuid_fault(record.id());
      !record.id().empty() && !why.empty())
    refuse(500, "Bad node ID: " + std::string(why));
  c.require(action::write, kind::node, record.name());
  // The other node would be renamed and lose its services and checks.
  if (const auto* other =
          c.who ? host_with_id(*c.stored, record.id()) : nullptr)
    c.require(action::write, kind::node, other->record->name());
}

void authorize_service_write(const call& c,
                             const pb::HostedServiceRecord& record) {
  if (record.name().empty())
    refuse(500,
           record.id().empty()
               ? "Must provide service name (Service.Service)"
               : "Must provide service name (Service.Service) when service "
                 "ID is provided");
  c.require(action::write, kind::service, record.name());
  if (record.kind() == proxy_kind)
    c.require(action::write, kind::service, mesh_name(record));
  if (const auto on = c.stored->find_host(record.host()))
    require_about(c, *on, record.id());
}

/// A service that is not stored must be in the same request, or that fails.
void authorize_check_write(const call& c, const pb::CheckRecord& record) {
  if (record.id().empty())
    refuse(500, "Must provide check ID or name");
  limit_length("Check ID", record.id(), check_name_length_max);
  limit_length("Check name", record.name(), check_name_length_max);
  if (record.service_id().empty())
    c.require(action::write, kind::node, record.host());
  c.count_as_checked(); // here, or with its service
  const auto on = c.stored->find_host(record.host());
  if (!on)
    return;
  require_about(c, *on, record.service_id());
  if (const auto was = on->checks.find(record.id()); was != on->checks.end())
    require_about(c, *on, was->second->service_id());
}

const catalog::host* host_with_id(const catalog::table_snapshot& in,
                                  std::string_view prefix) {
  std::vector<const catalog::host*> found;
  if (!prefix.empty())
    in.hosts_by_id(prefix, [&](const catalog::host& one) {
      found.push_back(&one);
      return found.size() < 2;
    });
  return found.size() == 1 ? found.front() : nullptr;
}

bool replaces_external_id(const catalog::table_snapshot& in,
                          const pb::HostRecord& record) {
  const auto known = in.find_host(record.name());
  return known && !record.id().empty() && known->record->id() != record.id()
         && !known->checks.contains(groups::host_is_alive);
}

std::string mesh_name(const pb::HostedServiceRecord& record) {
  if (record.kind() == proxy_kind)
    return string_at(parse_object(record.proxy()), "DestinationServiceName");
  return record.connect().empty() ? std::string{} : record.name();
}

reply register_all(call& c, pb::Registration command, reply response,
                   registration_hook complete,
                   const std::optional<sidecar_port>& port) {
  const auto name = command.services().empty() ? std::string{}
                                               : command.services(0).address();
  if (name.empty() || ip_address::parse(name))
    return propose(c, std::move(command), std::move(response), complete, port);
  // Without an answer, a name keeps the address that it had. Otherwise a
  // qualified name stands for itself, and any other for the service's host.
  auto& service = *command.mutable_services(0);
  if (const auto on = c.stored->find_host(command.host().name()))
    if (const auto was = on->services.get(service.id());
        was && was->address() == name)
      service.set_resolved_address(was->resolved_address());
  if (service.resolved_address().empty() && is_qualified_name(name))
    service.set_resolved_address(name);
  if (!c.at.resolve)
    return propose(c, std::move(command), std::move(response), complete, port);
  return {.effect = slow_work(
              [resolve = c.at.resolve, name] { return resolve(name); }),
          .then = [command, response, complete,
                   port](call& next, const outcome& found) mutable {
            if (found.code == errc::ok)
              command.mutable_services(0)->set_resolved_address(found.data);
            return propose(next, command, response, complete, port);
          }};
}

} // namespace muster::consul::v1
