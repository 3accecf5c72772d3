#include "protocols/apis/nacos/codec/instance_json.hpp"

#include <limits>
#include <vector>

#include "protocols/apis/nacos/codec/heartbeat.hpp"
#include "protocols/apis/nacos/codec/json_fields.hpp"
#include "protocols/apis/nacos/codec/names.hpp"

namespace muster::nacos {

using common::json_kind;
using common::json_out;
using common::json_value;

namespace {

constexpr std::string_view id_generator_key = "preserved.instance.id.generator";

/// The milliseconds for which clients may keep a list.
constexpr unsigned cache_ms = 10'000;

/// Java leaves the generator's name out if there is metadata without it; the
/// recorded answers do so too.
void append_generator(std::string& to, const naming::metadata_map& metadata) {
  if (metadata.empty()) {
    to += R"(,"instanceIdGenerator":"simple")";
  } else if (const auto it = metadata.find(id_generator_key);
             it != metadata.end()) {
    to += R"(,"instanceIdGenerator":)";
    common::append_json_string(to, it->second);
  }
}

void write_head(json_out& out, const key_view& key, std::string_view grouped,
                std::string_view clusters, const list_form& form) {
  out.object()
      .member("name", form.grouped_name ? grouped : key.name)
      .member("groupName", key.group)
      .member("clusters", clusters)
      .member("cacheMillis", cache_ms)
      .key("hosts")
      .array();
}

void write_tail(json_out& out, std::optional<std::uint64_t> stamp,
                bool protect) {
  out.end();
  if (stamp)
    out.member("lastRefTime", *stamp);
  out.member("checksum", "")
      // 3.x calls it allIps, clients of 1.x and Go read allIPs.
      .member("allIps", false)
      .member("allIPs", false)
      .member("reachProtectionThreshold", protect)
      .member("valid", true)
      .end();
}

/// What was converted goes where it belongs; nothing is a fault.
template <class Value, class Member>
bool put(std::optional<Value> converted, Member& into) {
  if (converted)
    into = std::move(*converted);
  return converted.has_value();
}

bool read_port(const json_value& value, std::uint16_t& out) {
  const auto number = to_whole(value);
  if (!number || *number < 0
      || *number > std::numeric_limits<std::uint16_t>::max())
    return false;
  out = static_cast<std::uint16_t>(*number);
  return true;
}

template <class Text>
bool read_text(const json_value& value, Text& out) {
  if (value.is_structure())
    return false;
  if (!value.is(json_kind::null))
    out = value.text();
  return true;
}

/// Takes one member over; false if it cannot be converted.
bool read_member(std::string_view name, const json_value& value,
                 naming::instance& into) {
  if (name == "ip")
    return read_text(value, into.ip);
  if (name == "port")
    return read_port(value, into.port);
  if (name == "weight")
    return put(to_real(value), into.weight);
  if (name == "healthy")
    return put(to_flag(value), into.healthy);
  if (name == "enabled")
    return put(to_flag(value), into.enabled);
  if (name == "ephemeral")
    return put(to_flag(value), into.ephemeral);
  if (name == "clusterName" || name == "cluster")
    return read_text(value, into.cluster);
  if (name == "instanceId")
    return read_text(value, into.custom_id);
  return name != "metadata" || put(to_texts(value), into.metadata);
}

} // namespace

void write_metadata(json_out& out, const naming::metadata_map& metadata) {
  out.object();
  for (const auto& [key, value] : metadata)
    out.member(key, value);
  out.end();
}

void write_instance(json_out& out, const naming::instance& instance,
                    std::string_view grouped, bool show_healthy,
                    bool with_valid) {
  const auto times = heartbeat_times(instance.metadata);
  const auto healthy = show_healthy || instance.healthy;
  // Lists repeat these keys for each instance, so they are literals.
  thread_local std::string text;
  text.clear();
  const auto add = [](std::string_view key, const auto& value) {
    text += key;
    json_out(text).value(value);
  };
  if (instance.custom_id.empty()) {
    thread_local std::string id;
    id.clear();
    naming::append_id_prefix(id, instance);
    add(R"({"instanceId":)", id.append(grouped));
  } else {
    add(R"({"instanceId":)", instance.custom_id);
  }
  add(R"(,"ip":)", instance.ip);
  add(R"(,"port":)", instance.port);
  if (instance.weight == 1.0)
    text += R"(,"weight":1.0)";
  else
    add(R"(,"weight":)", instance.weight);
  add(R"(,"healthy":)", healthy);
  if (with_valid)
    add(R"(,"valid":)", healthy);
  add(R"(,"enabled":)", instance.enabled);
  add(R"(,"ephemeral":)", instance.ephemeral);
  add(R"(,"clusterName":)", instance.cluster);
  add(R"(,"serviceName":)", grouped);
  text += R"(,"metadata":)";
  json_out metadata(text);
  write_metadata(metadata, instance.metadata);
  add(R"(,"instanceHeartBeatInterval":)", times.interval.count());
  add(R"(,"instanceHeartBeatTimeOut":)", times.timeout.count());
  add(R"(,"ipDeleteTimeout":)", times.remove_after.count());
  append_generator(text, instance.metadata);
  text += '}';
  out.raw(text);
}

void write_service_info(json_out& out, const naming::service_view& view,
                        const naming::selection& wanted,
                        std::optional<std::uint64_t> stamp,
                        const list_form& form) {
  const auto grouped = grouped_name(view.key);
  const auto chosen = naming::select_with_remote(view, wanted);
  write_head(out, view.key.view(), grouped, wanted.clusters, form);
  for (const auto& host : chosen.hosts)
    write_instance(out, *host->shown, grouped, chosen.protect, form.with_valid);
  write_tail(out, stamp, chosen.protect);
}

void write_empty_service_info(json_out& out, const key_view& key,
                              std::string_view clusters, std::uint64_t stamp,
                              const list_form& form) {
  write_head(out, key, grouped_name(key.group, key.name), clusters, form);
  write_tail(out, stamp, false);
}

std::string_view stamp_in(std::string_view text) {
  constexpr std::string_view name = R"("lastRefTime":)";
  // Only constant members follow it, so the search never reaches the hosts.
  text.remove_prefix(text.rfind(name) + name.size());
  return text.substr(0, text.find(','));
}

result<naming::metadata_map> parse_metadata(std::string_view text,
                                            null_members nulls) {
  const auto wrong = [text] {
    return fail(errc::invalid_argument,
                "metadata format incorrect:" + std::string{text});
  };
  auto trimmed = trim(text);
  if (trimmed.starts_with('{')) {
    const auto value = common::parse_json(trimmed, client_json);
    auto map = value ? to_texts(**value, nulls) : std::nullopt;
    if (!map)
      return wrong();
    return std::move(*map);
  }
  // Java's split drops what is empty at the end.
  while (trimmed.ends_with(','))
    trimmed.remove_suffix(1);
  if (trimmed.empty() || trimmed == "None" || trimmed == "null")
    return naming::metadata_map{};
  std::vector<naming::metadata_map::value_type> entries;
  for (auto rest = trimmed;;) {
    const auto comma = rest.find(',');
    const auto pair = rest.substr(0, comma);
    const auto sign = pair.find('=');
    if (sign == std::string_view::npos)
      return wrong();
    entries.emplace_back(pair.substr(0, sign), pair.substr(sign + 1));
    if (comma == std::string_view::npos)
      return naming::metadata_map::from(std::move(entries));
    rest.remove_prefix(comma + 1);
  }
}

result<naming::instance> parse_instance(const json_value& object) {
  naming::instance instance;
  for (const auto& [name, value] : object.members())
    if (!read_member(name, value, instance))
      return fail(errc::invalid_argument, "instance: member '"
                                              + std::string{name}
                                              + "' has the wrong type");
  if (blank(instance.cluster))
    instance.cluster = default_cluster;
  return instance;
}

} // namespace muster::nacos
