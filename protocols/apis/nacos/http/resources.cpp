#include "protocols/apis/nacos/http/resources.hpp"

#include "protocols/apis/nacos/codec/listening.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/http/read.hpp"
#include "protocols/apis/nacos/http/transfer/routes.hpp"
#include "protocols/base/http/params.hpp"

namespace muster::nacos {

namespace {

std::string config_of(const common::route& row, const common::params& params) {
  const auto& names = row.pattern.starts_with("/v1/") ? config_names_v1
                      : row.pattern.starts_with("/v2/")
                          ? config_names_v2
                          : config_names_v3_client;
  return resource_name(
      config_type,
      {params.get(names.space), params.get(names.group), params.get("dataId")});
}

std::string service_of(const common::route& row, const http::request& request) {
  const auto how =
      row.pattern.starts_with("/v3/") ? naming_names::v3 : naming_names::v1;
  const auto key =
      service_view_of(request, request.params().get("serviceName"), how);
  return resource_name(naming_type, key.value_or(key_view{}));
}

/// A list covers the group in `groupName`, whatever service the request names.
std::string group_of(const common::params& params) {
  const auto group = trim(params.get("groupName"));
  return resource_name(
      naming_type,
      {params.get("namespaceId"), group.empty() ? default_group : group, {}});
}

/// A long list needs permission for whole namespaces, which limits the number
/// of checks on an I/O thread.
std::vector<std::string> listened_of(const common::params& params) {
  constexpr std::size_t checked_configs_max = 200;
  const auto text = common::url_decode(params.get("Listening-Configs"));
  const auto items = parse_listening(text);
  if (items && !items->empty() && items->size() <= checked_configs_max) {
    std::vector<std::string> configs;
    configs.reserve(items->size());
    for (const auto& item : *items)
      configs.push_back(
          resource_name(config_type, {item.tenant, item.group, item.data_id}));
    return configs;
  }
  std::vector<std::string_view> spaces;
  if (items)
    for (const auto& item : *items)
      spaces.push_back(item.tenant);
  return namespace_wildcards(config_type, std::move(spaces));
}

} // namespace

std::vector<std::string> resources_of(const common::route& row,
                                      const http::request& request) {
  const auto& params = request.params();
  switch (row.needs.of) {
  case common::resource::config:
    if (transfer::is_import_v1(request))
      return {resource_name(
          config_type, {params.get("namespace"), params.get("group"), {}})};
    return {config_of(row, params)};
  case common::resource::config_list:
    return listened_of(params);
  case common::resource::naming:
    return {service_of(row, request)};
  case common::resource::naming_group:
    return {group_of(params)};
  default:
    return {};
  }
}

} // namespace muster::nacos
