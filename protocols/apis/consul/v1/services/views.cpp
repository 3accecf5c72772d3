#include "protocols/apis/consul/v1/services/views.hpp"

#include <algorithm>

#include "actors/core/model/consul/rules.hpp"
#include "protocols/apis/consul/v1/services/records.hpp"

namespace muster::consul::v1 {

namespace {

using text_map = google::protobuf::Map<std::string, std::string>;

/// Sorts by key, so that the same record always yields the same bytes.
template <class Value>
auto sorted(const google::protobuf::Map<std::string, Value>& all) {
  std::vector<std::pair<std::string_view, const Value*>> out;
  out.reserve(all.size());
  for (const auto& [key, value] : all)
    out.emplace_back(key, &value);
  std::ranges::sort(out);
  return out;
}

void write_map(json_out& out, std::string_view name, const text_map& all,
               std::string_view if_empty = "null") {
  if (all.empty()) {
    out.member_raw(name, if_empty);
    return;
  }
  out.key(name).object();
  for (const auto& [key, value] : sorted(all))
    out.member(key, *value);
  out.end();
}

template <class Record>
void write_meta(json_out& out, std::string_view name, const Record& of) {
  write_map(out, name, of.meta(), of.is_meta_empty() ? "{}" : "null");
}

void write_addresses(json_out& out, std::string_view name,
                     const pb::HostedServiceRecord& of,
                     bool with_virtual = true) {
  auto all = sorted(of.tagged_addresses());
  if (!with_virtual)
    std::erase_if(all, [](const auto& one) {
      return one.first == model::consul::virtual_tag;
    });
  if (all.empty())
    return;
  out.key(name).object();
  for (const auto& [key, one] : all)
    out.key(key)
        .object()
        .member("Address", one->address())
        .member("Port", one->port())
        .end();
  out.end();
}

void write_weights(json_out& out, std::string_view name,
                   const pb::HostedServiceRecord& of) {
  out.key(name)
      .object()
      .member("Passing", of.weight_passing())
      .member("Warning", of.weight_warning())
      .end();
}

/// Consul 1.20 has no such field, so other services do not show it.
void write_ports(json_out& out, std::string_view name,
                 const pb::HostedServiceRecord& of) {
  if (of.ports().empty())
    return;
  out.key(name).array();
  for (const auto& port : of.ports())
    out.object()
        .member("Name", port.name())
        .member("Port", port.port())
        .member("Default", port.is_default())
        .end();
  out.end();
}

void write_proxy(json_out& out, std::string_view name,
                 const pb::HostedServiceRecord& of, bool with_mode = true) {
  if (of.proxy().empty()) {
    out.member_raw(name, R"({"Mode":"","MeshGateway":{},"Expose":{}})");
    return;
  }
  auto proxy = parse_object(of.proxy());
  if (with_mode)
    proxy.emplace("Mode", "");
  proxy.emplace("MeshGateway", json::object());
  proxy.emplace("Expose", json::object());
  out.member_raw(name, json::serialize(proxy));
}

std::string_view or_else(std::string_view text, std::string_view other) {
  return text.empty() ? other : text;
}

template <class Record>
void end_with_indexes(json_out& out, const Record& of) {
  out.member("CreateIndex", of.create_index())
      .member("ModifyIndex", of.modify_index())
      .end();
}

void begin_node(json_out& out, const pb::HostRecord& one,
                std::string_view datacenter) {
  out.object()
      .member("ID", one.id())
      .member("Node", one.name())
      .member("Address", one.address())
      .member("Datacenter", datacenter);
  write_map(out, "TaggedAddresses", one.tagged_addresses());
}

void begin_service(json_out& out, const pb::HostedServiceRecord& one) {
  out.object();
  if (!one.kind().empty())
    out.member("Kind", one.kind());
  out.member("ID", one.id()).member("Service", one.name());
  out.key("Tags").values(one.tags());
  out.member("Address", one.address());
  if (!one.socket_path().empty())
    out.member("SocketPath", one.socket_path());
  write_ports(out, "Ports", one);
  write_weights(out, "Weights", one);
  out.member("EnableTagOverride", one.enable_tag_override());
  if (!one.locality().empty())
    out.member_raw("Locality", one.locality());
}

} // namespace

std::string_view status_text(pb::CheckRecord::Status status) noexcept {
  return status == pb::CheckRecord::PASSING   ? "passing"
         : status == pb::CheckRecord::WARNING ? "warning"
                                              : "critical";
}

bool shows_check(call& c, const pb::CheckRecord& record) {
  return record.service_id().empty()
             ? c.shows(kind::node, record.host())
             : c.shows(kind::service, record.service_name());
}

void write_node(json_out& out, const pb::HostRecord& record,
                std::string_view datacenter) {
  begin_node(out, record, datacenter);
  write_meta(out, "Meta", record);
  if (!record.locality().empty())
    out.member_raw("Locality", record.locality());
  end_with_indexes(out, record);
}

void write_service(json_out& out, const pb::HostedServiceRecord& record) {
  begin_service(out, record);
  write_addresses(out, "TaggedAddresses", record);
  write_meta(out, "Meta", record);
  if (record.port() != 0)
    out.member("Port", record.port());
  write_proxy(out, "Proxy", record);
  out.member_raw("Connect", or_else(record.connect(), "{}"))
      .member("PeerName", "");
  end_with_indexes(out, record);
}

void write_check(json_out& out, const pb::CheckRecord& record,
                 bool with_indexes) {
  out.object()
      .member("Node", record.host())
      .member("CheckID", record.id())
      .member("Name", record.name())
      .member("Status", status_text(record.status()))
      .member("Notes", record.notes())
      .member("Output", record.output())
      .member("ServiceID", record.service_id())
      .member("ServiceName", record.service_name());
  out.key("ServiceTags").values(record.service_tags());
  out.member("Type", record.type())
      .member("Interval", record.interval())
      .member("Timeout", record.timeout())
      .member("ExposedPort", 0)
      .member_raw("Definition", or_else(record.definition(), "{}"));
  end_with_indexes(out,
                   with_indexes ? record : pb::CheckRecord::default_instance());
}

void write_health(json_out& out, const catalog::instance& instance,
                  std::string_view datacenter) {
  write_node(out.object().key("Node"), *instance.on->record, datacenter);
  write_service(out.key("Service"), *instance.what);
  out.key("Checks").array();
  for (const auto* each : catalog::checks_of(instance))
    write_check(out, *each);
  out.end().end();
}

void write_flat(json_out& out, const catalog::instance& instance,
                std::string_view datacenter) {
  const auto& what = *instance.what;
  begin_node(out, *instance.on->record, datacenter);
  write_meta(out, "NodeMeta", *instance.on->record);
  out.member("ServiceKind", what.kind())
      .member("ServiceID", what.id())
      .member("ServiceName", what.name());
  out.key("ServiceTags").values(what.tags());
  out.member("ServiceAddress", what.address());
  write_addresses(out, "ServiceTaggedAddresses", what);
  write_weights(out, "ServiceWeights", what);
  write_map(out, "ServiceMeta", what.meta(), "{}");
  out.member("ServicePort", what.port())
      .member("ServiceSocketPath", what.socket_path())
      .member("ServiceEnableTagOverride", what.enable_tag_override());
  write_ports(out, "ServicePorts", what);
  write_proxy(out, "ServiceProxy", what);
  out.member_raw("ServiceConnect", or_else(what.connect(), "{}"))
      .member_raw("ServiceLocality", or_else(what.locality(), "null"));
  end_with_indexes(out, what);
}

void begin_agent_service(json_out& out, const pb::HostedServiceRecord& record,
                         std::string_view datacenter) {
  begin_service(out, record);
  write_addresses(out, "TaggedAddresses", record, false);
  write_map(out, "Meta", record.meta(), "{}");
  out.member("Port", record.port());
  if (!record.proxy().empty())
    write_proxy(out, "Proxy", record, false);
  if (!record.connect().empty())
    out.member_raw("Connect", record.connect());
  out.member("Datacenter", datacenter);
}

} // namespace muster::consul::v1
