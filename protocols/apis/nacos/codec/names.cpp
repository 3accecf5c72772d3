#include "protocols/apis/nacos/codec/names.hpp"

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/field_lengths.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/apis/nacos/codec/heartbeat.hpp"

namespace muster::nacos {

namespace {

using ascii::is_made_of;

/// Takes one code point off the front of `in`; 0 for a byte that starts none.
char32_t take_code_point(std::string_view& in) noexcept {
  const auto [value, length] = first_code_point(in);
  in.remove_prefix(length == 0 ? 1 : length);
  return value;
}

/// CJK unified ideographs, the range Nacos' patterns name.
bool is_cjk(char32_t c) noexcept {
  return c >= 0x4E00 && c <= 0x9FA5;
}

bool has_blank_or_cjk(std::string_view text) noexcept {
  while (!text.empty()) {
    const auto c = take_code_point(text);
    if (is_cjk(c) || c == ' ' || (c >= '\t' && c <= '\r'))
      return true;
  }
  return false;
}

std::string illegal(std::string_view param, std::string_view why) {
  std::string text = "Param '";
  text += param;
  text += "' is illegal, ";
  text += why;
  return text;
}

std::optional<std::string> check(std::string_view param, std::string_view value,
                                 std::size_t length_max, bool legal) {
  if (blank(value))
    return std::nullopt;
  if (value.size() / 4 > length_max || java_length(value) > length_max)
    return illegal(param, "the param length should not exceed "
                              + std::to_string(length_max) + ".");
  if (!legal)
    return illegal(param, "illegal characters should not appear in the param.");
  return std::nullopt;
}

bool legal_service(std::string_view name) noexcept {
  return !name.starts_with('@') && !name.contains(group_separator)
         && !has_blank_or_cjk(name);
}

std::optional<std::string> check_cluster_list(std::string_view list) {
  while (!list.empty()) {
    const auto one = take_until(list, ',');
    if (auto fault = check("cluster", one, 64, is_made_of(one, "-_")))
      return fault;
  }
  return std::nullopt;
}

std::optional<std::string> check_port(std::string_view port) {
  if (blank(port) || parse_number<std::uint16_t>(port))
    return std::nullopt;
  return illegal("port", "the value should be between 0 and 65535.");
}

} // namespace

std::string grouped_name(std::string_view group, std::string_view service) {
  std::string name;
  name.reserve(group.size() + group_separator.size() + service.size());
  name += group;
  name += group_separator;
  name += service;
  return name;
}

name_parts split_grouped(std::string_view name) noexcept {
  const auto at = name.find(group_separator);
  if (at == std::string_view::npos)
    return {{}, name};
  return {name.substr(0, at), name.substr(at + group_separator.size())};
}

std::string_view space_or_public(std::string_view sent) noexcept {
  const auto space = trim(sent);
  return space.empty() ? public_namespace : space;
}

std::optional<std::string> check_names(const checked_names& n,
                                       const request_rules& rules) {
  if (!rules.check_parameters)
    return check_lengths({{"namespaceShowName", n.space_name},
                          {"namespaceId", n.space},
                          {"dataId", n.data_id},
                          {"serviceName", n.service},
                          {"group", n.group},
                          {"cluster", n.cluster},
                          {"ip", n.ip}});
  const auto no_signs =
      n.space_name.find_first_of("@#$%^&*") == std::string_view::npos;
  if (auto fault = check("namespaceShowName", n.space_name, 256, no_signs))
    return fault;
  if (auto fault =
          check("namespaceId/tenant", n.space, 64, is_made_of(n.space, "_-")))
    return fault;
  if (auto fault =
          check("dataId", n.data_id, 256, is_made_of(n.data_id, "-_:.")))
    return fault;
  if (auto fault =
          check("serviceName", n.service, 512, legal_service(n.service)))
    return fault;
  if (auto fault = check("group", n.group, 128, is_made_of(n.group, "-_:.")))
    return fault;
  if (auto fault = check_cluster_list(n.clusters))
    return fault;
  if (auto fault = check("cluster", n.cluster, 64, is_made_of(n.cluster, "-_")))
    return fault;
  if (auto fault = check("ip", n.ip, 128, !has_blank_or_cjk(n.ip)))
    return fault;
  return check_port(n.port);
}

std::optional<std::string> check_metadata(const naming::metadata_map& metadata,
                                          const request_rules& rules) {
  std::size_t length = 0;
  if (!rules.check_parameters) {
    for (const auto& [key, value] : metadata)
      length += key.size() + value.size();
    return check_count("metadata", length, std::size_t{1} << 20U, "bytes");
  }
  for (const auto& [key, value] : metadata)
    length += java_length(key) + java_length(value);
  if (length <= rules.metadata_length_max)
    return std::nullopt;
  return illegal("Metadata", "the param length should not exceed "
                                 + std::to_string(rules.metadata_length_max)
                                 + ".");
}

std::optional<std::string> check_instance(const naming::instance& instance) {
  if (auto fault = check_lengths({{"ip", instance.ip},
                                  {"clusterName", instance.cluster},
                                  {"instanceId", instance.custom_id},
                                  {"app", instance.app}}))
    return fault;
  const auto times = heartbeat_times(instance.metadata);
  if (times.timeout < times.interval || times.remove_after < times.interval)
    return "Instance 'heart beat interval' must less than 'heart beat timeout' "
           "and 'ip delete timeout'.";
  if (!is_made_of(instance.cluster, "-"))
    return "Instance 'clusterName' should be characters with only 0-9a-zA-Z-. "
           "(current: "
           + instance.cluster + ')';
  return std::nullopt;
}

bool valid_config_name(std::string_view name) noexcept {
  if (name.empty())
    return false;
  while (!name.empty()) {
    // Beyond ASCII the parameter check has refused before; what reaches this
    // place are letters of other scripts, which Java lets pass.
    const auto c = take_code_point(name);
    const auto narrow = static_cast<char>(c & 0x7F);
    if (c < 0x80 && !is_made_of({&narrow, 1}, "_-.:"))
      return false;
  }
  return true;
}

std::size_t java_length(std::string_view utf8) noexcept {
  std::size_t units = 0;
  while (!utf8.empty())
    units += take_code_point(utf8) > 0xFFFF ? 2 : 1;
  return units;
}

std::string http_client_id(std::string_view ip, std::uint16_t port,
                           bool ephemeral) {
  std::string id{ip};
  id += ':';
  id += std::to_string(port);
  id += ephemeral ? "#true" : "#false";
  return id;
}

} // namespace muster::nacos
