#include "protocols/apis/nacos/grpc/resources.hpp"

#include "protocols/apis/nacos/codec/json_fields.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/grpc/ai_handlers.hpp"
#include "protocols/apis/nacos/grpc/pattern.hpp"

namespace muster::nacos::remote {

namespace {

std::vector<std::string> listened_of(json_fields& in) {
  std::vector<std::string_view> spaces;
  if (const auto* contexts = in.array("configListenContexts"))
    for (const auto& one : contexts->items())
      if (one.is(common::json_kind::object))
        spaces.push_back(json_fields(one).text_or("tenant"));
  return namespace_wildcards(config_type, std::move(spaces));
}

std::vector<std::string> matched_of(std::string_view type, json_fields& in) {
  const auto pattern = parse_pattern(in.text_or("groupKeyPattern"));
  return namespace_wildcards(type, {pattern.space});
}

/// Returns the service's resource, or its whole group's if `name` is empty.
std::string service_of(json_fields& in, std::string_view name) {
  const auto group = in.text_or("groupName");
  return resource_name(
      naming_type,
      {in.text_or("namespace"), blank(group) ? default_group : group, name});
}

} // namespace

std::vector<std::string> resources_of(common::resource kind,
                                      const common::json_value& body) {
  json_fields in(body);
  switch (kind) {
  case common::resource::config:
    return {
        resource_name(config_type, {in.text_or("tenant"), in.text_or("group"),
                                    in.text_or("dataId")})};
  case common::resource::config_list:
    return listened_of(in);
  case common::resource::config_pattern:
    return matched_of(config_type, in);
  case common::resource::naming:
    return {service_of(in, in.text_or("serviceName"))};
  case common::resource::naming_group:
    return {service_of(in, {})};
  case common::resource::naming_pattern:
    return matched_of(naming_type, in);
  default:
    return {};
  }
}

std::vector<std::string> resources_of(const message_type& type,
                                      const common::json_value& body) {
  if (type.needs.fixed_name == read_ai.fixed_name)
    return {ai_resource_of(type.name, body)};
  return resources_of(type.needs.of, body);
}

} // namespace muster::nacos::remote
