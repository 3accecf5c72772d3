#include "tools/agent/config/definitions.hpp"

#include <algorithm>
#include <cmath>

#include <boost/json.hpp>

#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/base/filter/literals.hpp"

namespace muster::agent::conf {

namespace {

namespace json = boost::json;

enum class holds : std::uint8_t {
  text,
  flag,
  integer,
  duration,
  texts,
  text_map,
  texts_map,
  object,
  objects,
  object_map,
  anything,
};

struct api_field {
  /// The name in the API, and other keys for it, separated by `|`. A file's key
  /// differs from that name only in case and underscores.
  std::string_view names;
  holds type = holds::text;
  const api_field* nested = nullptr;
  std::size_t nested_count = 0;
};

template <std::size_t Count>
constexpr api_field with_fields(std::string_view names, holds type,
                                const api_field (&nested)[Count]) {
  return {names, type, nested, Count};
}

constexpr api_field check_fields[] = {
    {"CheckID|ID"},
    {"Name"},
    {"Notes"},
    {"Status"},
    {"ServiceID"},
    {"Args|ScriptArgs", holds::texts},
    {"HTTP"},
    {"Header", holds::texts_map},
    {"Method"},
    {"Body"},
    {"DisableRedirects", holds::flag},
    {"TCP"},
    {"TCPUseTLS", holds::flag},
    {"UDP"},
    {"GRPC"},
    {"GRPCUseTLS", holds::flag},
    {"H2PING"},
    {"H2PingUseTLS", holds::flag},
    {"TLSServerName"},
    {"TLSSkipVerify", holds::flag},
    {"AliasNode"},
    {"AliasService"},
    {"Interval", holds::duration},
    {"Timeout", holds::duration},
    {"TTL", holds::duration},
    {"SuccessBeforePassing", holds::integer},
    {"FailuresBeforeWarning", holds::integer},
    {"FailuresBeforeCritical", holds::integer},
    {"OutputMaxSize", holds::integer},
    {"DeregisterCriticalServiceAfter", holds::duration}};

constexpr api_field gateway_fields[] = {{"Mode"}};
constexpr api_field upstream_fields[] = {
    {"DestinationType"},
    {"DestinationNamespace"},
    {"DestinationPartition"},
    {"DestinationPeer"},
    {"DestinationName"},
    {"DestinationPort"},
    {"Datacenter"},
    {"LocalBindAddress"},
    {"LocalBindPort", holds::integer},
    {"LocalBindSocketPath"},
    {"LocalBindSocketMode"},
    {"Config", holds::anything},
    with_fields("MeshGateway", holds::object, gateway_fields)};
constexpr api_field exposed_path_fields[] = {{"ListenerPort", holds::integer},
                                             {"Path"},
                                             {"Protocol"},
                                             {"LocalPathPort", holds::integer}};
constexpr api_field expose_fields[] = {
    {"Checks", holds::flag},
    with_fields("Paths", holds::objects, exposed_path_fields)};
constexpr api_field transparent_proxy_fields[] = {
    {"OutboundListenerPort", holds::integer}, {"DialedDirectly", holds::flag}};
constexpr api_field proxy_fields[] = {
    {"DestinationServiceName"},
    {"DestinationServiceID"},
    {"LocalServiceAddress"},
    {"LocalServicePort", holds::integer},
    {"LocalServiceSocketPath"},
    {"Mode"},
    {"Config", holds::anything},
    with_fields("Upstreams", holds::objects, upstream_fields),
    with_fields("MeshGateway", holds::object, gateway_fields),
    with_fields("Expose", holds::object, expose_fields),
    with_fields("TransparentProxy", holds::object, transparent_proxy_fields)};

constexpr api_field address_fields[] = {{"Address"}, {"Port", holds::integer}};
constexpr api_field port_fields[] = {
    {"Name"}, {"Port", holds::integer}, {"Default", holds::flag}};
constexpr api_field weight_fields[] = {{"Passing", holds::integer},
                                       {"Warning", holds::integer}};
constexpr api_field locality_fields[] = {{"Region"}, {"Zone"}};
constexpr api_field connect_fields[] = {{"Native", holds::flag}};
constexpr api_field service_fields[] = {
    {"Kind"},
    {"ID"},
    {"Name"},
    {"Tags", holds::texts},
    {"Address"},
    with_fields("TaggedAddresses", holds::object_map, address_fields),
    {"Meta", holds::text_map},
    {"Port", holds::integer},
    with_fields("Ports", holds::objects, port_fields),
    {"SocketPath"},
    with_fields("Weights", holds::object, weight_fields),
    {"EnableTagOverride", holds::flag},
    with_fields("Locality", holds::object, locality_fields),
    with_fields("Proxy", holds::object, proxy_fields),
    with_fields("Connect", holds::object, connect_fields)};

/// HCL's escapes can produce bytes that JSON cannot hold.
json::value json_text(value& given) {
  return json::string(to_utf8(given.as_text()));
}

json::value opaque_json(value& given) {
  given.is_used = true;
  if (given.type == value::kind::object) {
    json::object out;
    for (auto* const member : given.members())
      out[to_utf8(member->key)] = opaque_json(*member);
    return out;
  }
  if (given.type == value::kind::list) {
    json::array out;
    for (auto* const element : given.elements())
      out.push_back(opaque_json(*element));
    return out;
  }
  if (given.type == value::kind::flag)
    return given.as_flag();
  if (given.type != value::kind::number)
    return json_text(given);
  if (const auto integer = filter::read_integer(given.text))
    return *integer;
  const auto real = parse_number<double>(given.text);
  if (!real || !std::isfinite(*real))
    given.refuse("is not a number");
  return *real;
}

json::object& object_in(json::value& slot) {
  return slot.is_object() ? slot.get_object() : slot.emplace_object();
}

void convert_fields(value& given, std::span<const api_field> fields,
                    json::object& into);

/// Repeated blocks and lists add to what `slot` already holds.
void convert_value(value& given, const api_field& field, holds type,
                   json::value& slot) {
  switch (type) {
  case holds::duration:
    if (!given.as_text().empty())
      given.as_duration();
    [[fallthrough]];
  case holds::text:
    slot = json_text(given);
    break;
  case holds::flag:
    slot = given.as_flag();
    break;
  case holds::integer:
    slot = given.as_integer();
    break;
  case holds::texts:
  case holds::objects: {
    auto& list = slot.is_array() ? slot.get_array() : slot.emplace_array();
    for (auto* const element : given.elements())
      convert_value(*element, field,
                    type == holds::texts ? holds::text : holds::object,
                    list.emplace_back(nullptr));
    break;
  }
  case holds::text_map:
  case holds::texts_map:
  case holds::object_map: {
    auto& map = object_in(slot);
    for (auto* const member : given.members())
      convert_value(*member, field,
                    type == holds::text_map    ? holds::text
                    : type == holds::texts_map ? holds::texts
                                               : holds::object,
                    map[to_utf8(member->key)]);
    break;
  }
  case holds::object:
    convert_fields(given, {field.nested, field.nested_count}, object_in(slot));
    break;
  case holds::anything:
    for (auto* const member : given.members())
      object_in(slot)[to_utf8(member->key)] = opaque_json(*member);
    break;
  }
}

void convert_fields(value& given, std::span<const api_field> fields,
                    json::object& into) {
  for (const auto& field : fields) {
    const auto names = split(field.names, '|');
    for (const auto name : names)
      for (auto* const member : given.members(name))
        convert_value(*member, field, field.type, into[names.front()]);
  }
}

/// Returns the last member with this name, unless it is missing or empty.
value* text_member(value& object, std::string_view name) {
  value* found = nullptr;
  for (auto* const member : object.members(name))
    found = member->as_text().empty() ? nullptr : member;
  return found;
}

/// Returns the definitions in Consul's order, which numbers a service's checks:
/// those of `checks` come before that of `check`.
std::vector<value*> definitions_in(value& parent, const std::string& singular) {
  std::vector<value*> out;
  for (const auto& name : {singular + 's', singular})
    for (auto* const member : parent.members(name))
      for (auto* const element : member->elements())
        out.push_back(element);
  return out;
}

/// Consul refuses such keys too. Ignoring one could leave a service unchecked.
void refuse_unknown_keys(value& definition) {
  constexpr std::string_view unread_keys[] = {"ai", "namespace", "partition",
                                              "shell", "token"};
  for (const auto* const member : definition.members())
    if (!member->is_used
        && !std::ranges::contains(unread_keys, folded(member->key)))
      member->refuse_as_unknown();
}

json::object convert_check(value& given, bool runs_scripts) {
  for (const auto* const name : {"docker_container_id", "os_service"})
    if (const auto* const kind = text_member(given, name))
      kind->refuse("is not supported: the agent cannot run this kind of "
                   "check. Use a script check with args instead");
  if (const auto* const script = text_member(given, "script"))
    script->refuse("was removed in Consul 1.1: use args = [\"sh\", \"-c\", "
                   "COMMAND] instead");
  json::object out;
  convert_fields(given, check_fields, out);
  refuse_unknown_keys(given);
  const auto* const command = out.if_contains("Args");
  if (command && !command->get_array().empty() && !runs_scripts)
    throw invalid_config{given.origin
                         + ": script checks are disabled; set "
                           "enable_local_script_checks = true to run them"};
  return out;
}

/// Adds the values that Consul assumes in a file, but the API does not.
void add_file_defaults(json::object& service) {
  if (auto* const weights = service.if_contains("Weights"))
    for (const auto* const status : {"Passing", "Warning"})
      weights->get_object().emplace(status, 1);
  auto* const proxy = service.if_contains("Proxy");
  if (auto* const upstreams =
          proxy ? proxy->get_object().if_contains("Upstreams") : nullptr)
    for (auto& upstream : upstreams->get_array()) {
      upstream.get_object().emplace("DestinationType", "service");
      upstream.get_object().emplace("MeshGateway", json::object());
    }
}

json::object convert_service(value& given, bool runs_scripts, bool is_sidecar) {
  json::object out;
  convert_fields(given, service_fields, out);
  if (!is_sidecar && !text_member(given, "name"))
    given.refuse("needs a name");
  if (const auto* const id = text_member(given, "id"); id && is_sidecar)
    id->refuse("must not be set: a sidecar's ID follows from its service's");
  add_file_defaults(out);
  json::array checks;
  for (auto* const check : definitions_in(given, "check"))
    checks.push_back(convert_check(*check, runs_scripts));
  if (!checks.empty())
    out["Checks"] = std::move(checks);
  for (auto* const connect : given.members("connect"))
    for (auto* const sidecar : connect->members("sidecar_service")) {
      if (is_sidecar)
        sidecar->refuse("is not allowed: a sidecar cannot have a sidecar");
      object_in(out["Connect"])["SidecarService"] =
          convert_service(*sidecar, runs_scripts, true);
    }
  refuse_unknown_keys(given);
  return out;
}

json::object convert_node_check(value& given, bool runs_scripts) {
  auto out = convert_check(given, runs_scripts);
  if (text_member(given, "name"))
    return out;
  // A file can omit the name, but the API requires one.
  const auto* const id = out.if_contains("CheckID");
  if (!id || id->get_string().empty())
    given.refuse("needs a name or an id");
  auto name = *id;
  out["Name"] = std::move(name);
  return out;
}

definition make_definition(value& given, const json::object& body) {
  auto* const token = text_member(given, "token");
  return {.body = json::serialize(body),
          .token = token ? token->as_line() : "",
          .origin = given.origin};
}

} // namespace

void read_definitions(sources& given, agent_config& into) {
  for (auto& document : given.documents) {
    for (auto* const service : definitions_in(document, "service"))
      into.services.push_back(make_definition(
          *service, convert_service(*service, into.runs_scripts, false)));
    for (auto* const check : definitions_in(document, "check"))
      into.checks.push_back(make_definition(
          *check, convert_node_check(*check, into.runs_scripts)));
  }
}

} // namespace muster::agent::conf
