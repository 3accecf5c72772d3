#include "protocols/apis/nacos/grpc/instance_request.hpp"

#include <optional>
#include <string>

#include "protocols/apis/nacos/codec/instance_json.hpp"
#include "protocols/apis/nacos/codec/names.hpp"

namespace muster::nacos::remote {

namespace {

reply param_fault(const request& r, std::string_view text) {
  return bad(r, code::invalid, "Param check invalid:" + std::string{text});
}

/// Address, port and cluster as the parameter check sees them.
std::optional<reply> refuse_place(const request& r,
                                  const common::json_value& object) {
  json_fields in(object);
  const auto cluster = in.text_or("clusterName");
  const auto ip = in.text_or("ip");
  const auto port = std::to_string(in.number("port", 0));
  if (!in.good())
    return malformed();
  checked_names checked;
  checked.cluster = cluster;
  checked.ip = ip;
  checked.port = port;
  if (const auto fault = check_names(checked, r.rules))
    return param_fault(r, *fault);
  return std::nullopt;
}

} // namespace

std::expected<service_key, reply> read_service(const request& r, json_fields& in,
                                               needs_service needed,
                                               std::string_view clusters) {
  const auto space = in.text_or("namespace");
  const auto group = in.text_or("groupName");
  const auto service = in.text_or("serviceName");
  if (!in.good())
    return std::unexpected(malformed());
  checked_names checked;
  checked.space = space;
  checked.service = service;
  checked.group = group;
  checked.clusters = clusters;
  if (const auto fault = check_names(checked, r.rules))
    return std::unexpected(param_fault(r, *fault));
  if (needed == needs_service::yes && blank(service))
    return std::unexpected(
      bad(r, code::invalid,
          "Param 'serviceName' is illegal, serviceName is blank"));
  return service_key{std::string{space_or_public(space)},
                     std::string{blank(group) ? default_group : group},
                     std::string{service}};
}

std::expected<std::shared_ptr<const naming::instance>, reply>
read_instance(const request& r, const common::json_value& object,
              const service_key& key, bool ephemeral) {
  if (auto refused = refuse_place(r, object))
    return std::unexpected(std::move(*refused));
  auto parsed = parse_instance(object);
  if (!parsed)
    return std::unexpected(malformed());
  auto instance = std::make_shared<naming::instance>(std::move(*parsed));
  if (const auto fault = check_metadata(instance->metadata, r.rules))
    return std::unexpected(param_fault(r, *fault));
  instance->app = intern(r.wire.header("app"));
  if (const auto fault = check_instance(*instance))
    return std::unexpected(bad(r, code::invalid, *fault));
  instance->ephemeral = ephemeral;
  // A stored record has its ID, and a record in memory derives the default one.
  if (!ephemeral)
    instance->custom_id = naming::id_of(*instance, key.view());
  else if (naming::is_default_id(instance->custom_id, *instance, key.view()))
    instance->custom_id = {};
  return instance;
}

} // namespace muster::nacos::remote
