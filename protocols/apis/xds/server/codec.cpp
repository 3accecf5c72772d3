#include "protocols/apis/xds/server/codec.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include <absl/hash/hash.h>
#include <absl/strings/string_view.h>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/apis/xds/rules/names.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/transport/grpc/wire_fields.hpp"
#include "xds/discovery.pb.h"

namespace muster::xds {

namespace {

using rpc::field_size;

struct type_names {
  std::string_view short_name, type_url;
};
constexpr std::array<type_names, resource_type_count> known_types{{
    {"CDS", "type.googleapis.com/envoy.config.cluster.v3.Cluster"},
    {"EDS",
     "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment"},
    {"LDS", "type.googleapis.com/envoy.config.listener.v3.Listener"},
    {"RDS", "type.googleapis.com/envoy.config.route.v3.RouteConfiguration"},
    {"MCP", "type.googleapis.com/istio.mcp.v1alpha1.Resource"},
}};

constexpr std::size_t node_bytes_max = std::size_t{512} << 10U;
constexpr std::size_t client_text_max = 256;
constexpr std::size_t scope_services_max = 1'000;
constexpr std::size_t scope_labels_max = 256;
constexpr std::size_t recognized_names_min = 64;
/// A smaller body is cheaper to copy than to share.
constexpr std::size_t shared_body_min = 4096;

/// Calls `visit(number, bytes)` for each length-delimited field, without
/// copying. Returns false for a malformed message.
template <class Visit>
bool visit_fields(std::string_view bytes, const Visit& visit) {
  rpc::field_reader fields(bytes);
  while (fields.next())
    if (fields.is_text())
      visit(static_cast<int>(fields.number()), fields.text());
  return fields.good();
}

std::string_view field_of(std::string_view message, int wanted) {
  std::string_view out;
  visit_fields(message, [&](int number, std::string_view value) {
    if (number == wanted)
      out = value;
  });
  return out;
}

/// The field numbers of DiscoveryRequest and DeltaDiscoveryRequest.
struct request_layout {
  int node, type_url, names, removed_names, initial_versions, nonce, error;
};
constexpr request_layout full_layout{2, 4, 3, 0, 0, 5, 6};
constexpr request_layout delta_layout{1, 2, 3, 4, 5, 6, 7};

/// The end of a state-of-the-world request. Empty if it has no names.
std::string_view from_first_name(std::string_view bytes) {
  rpc::field_reader fields(bytes);
  for (auto rest = bytes; fields.next(); rest = fields.rest())
    if (std::cmp_equal(fields.number(), full_layout.names))
      return rest;
  return {};
}

/// Abseil's hash is several times faster than `std::hash` on long texts.
std::size_t hash_of_names(std::string_view encoded) {
  // With a `std::string_view`, some builds of Abseil would call `std::hash`.
  return absl::HashOf(absl::string_view(encoded.data(), encoded.size()));
}

/// Only for a request whose type and nonce follow its names, as they do when a
/// protobuf library has written it.
std::optional<discovery_request> parse_repeated(std::string_view bytes,
                                                encoded_names known) {
  const auto rest = from_first_name(bytes);
  if (rest.size() < known.size
      || hash_of_names(rest.substr(0, known.size)) != known.hash)
    return std::nullopt;
  auto out =
      parse_request(stream_mode::state_of_the_world, rest.substr(known.size));
  if (!out || !out->fields.names.empty() || out->type_url.empty()
      || out->fields.nonce.empty()
      || !field_of(bytes.substr(0, bytes.size() - rest.size()),
                   full_layout.error)
              .empty())
    return std::nullopt;
  out->fields.repeats_names = true;
  return std::move(*out);
}

std::string client_text(std::string_view text) {
  return to_utf8(text.substr(0, client_text_max));
}

std::string agent_of(const wire::Node& node) {
  auto version = node.user_agent_version();
  if (const auto& built = node.user_agent_build_version(); built.has_version())
    version = std::to_string(built.version().major_number()) + '.'
              + std::to_string(built.version().minor_number()) + '.'
              + std::to_string(built.version().patch());
  return client_text(common::trim(node.user_agent_name() + ' ' + version));
}

result<void> read_services(const wire::Struct::Value& from, client_scope& to) {
  std::vector<std::string_view> names;
  for (const auto& one : from.list_value().values())
    names.emplace_back(one.string_value());
  for (std::string_view rest = from.string_value(); !rest.empty();)
    names.push_back(common::trim(take_until(rest, ',')));
  if (names.size() > scope_services_max)
    return fail(errc::invalid_argument,
                "the node metadata CLUSTERS has more than 1000 names");
  for (const auto name : names)
    if (!name.empty())
      to.services.insert(canonical_name(
          parse_name(name.substr(0, 4 * client_text_max),
                     to.space.empty() ? public_namespace : to.space)));
  return {};
}

/// A mapping, as Istio's proxies send it, or `KEY=VALUE,KEY=VALUE`.
result<void> read_labels(const wire::Struct::Value& from, client_scope& to) {
  for (const auto& field : from.struct_value().fields())
    to.labels[client_text(field.key())] =
        client_text(field.value().string_value());
  for (std::string_view rest = from.string_value(); !rest.empty();) {
    auto value = take_until(rest, ',');
    const auto key = common::trim(take_until(value, '='));
    to.labels[client_text(key)] = client_text(common::trim(value));
  }
  if (to.labels.size() > scope_labels_max)
    return fail(errc::invalid_argument,
                "the node metadata LABELS has more than 256 entries");
  return {};
}

result<void> read_listener_port(const wire::Struct::Value& from,
                                client_scope& to) {
  const double port =
      from.has_number_value()
          ? from.number_value()
          : parse_number<std::uint16_t>(from.string_value()).value_or(0);
  if (std::isnan(port) || port < 1 || port > 65'535)
    return fail(errc::invalid_argument, "the node metadata LISTENER_PORT must "
                                        "be a number from 1 to 65535");
  to.listener_port = static_cast<std::uint16_t>(port);
  return {};
}

/// Starts a length-delimited field whose number is below 16.
void open_field(std::string& to, unsigned number, std::size_t size) {
  to += static_cast<char>(number << 3U | 2U);
  for (; size >= 0x80; size >>= 7U)
    to += static_cast<char>(size | 0x80U);
  to += static_cast<char>(size);
}

void append_field(std::string& to, unsigned number, std::string_view value) {
  open_field(to, number, value.size());
  to += value;
}

/// Appends field 2 of a response: an Any, which in delta mode is field 2 of a
/// Resource. An xDS resource has its name in field 1; Istio's has none.
void append_resource(std::string& to, stream_mode mode, resource_type type,
                     const resource& one) {
  const auto url = known_types[std::to_underlying(type)].type_url;
  const bool is_named = type != resource_type::service_entry;
  const auto value_size =
      (is_named ? field_size(one.name.size()) : 0) + one.body->bytes.size();
  const auto any_size = field_size(url.size()) + field_size(value_size);
  if (mode == stream_mode::delta) {
    const auto version = version_text(one.version());
    open_field(to, 2,
               field_size(version.size()) + field_size(one.name.size())
                   + field_size(any_size));
    append_field(to, 1, version);
    append_field(to, 3, one.name);
  }
  open_field(to, 2, any_size);
  append_field(to, 1, url);
  open_field(to, 2, value_size);
  if (is_named)
    append_field(to, 1, one.name);
  to += one.body->bytes;
}

} // namespace

std::string_view short_name_of(resource_type type) noexcept {
  return known_types[std::to_underlying(type)].short_name;
}

std::string_view type_url_of(resource_type type) noexcept {
  return known_types[std::to_underlying(type)].type_url;
}

std::optional<resource_type> type_named(std::string_view type_url) noexcept {
  // The API version in the middle depends on Istio's release.
  if (type_url.starts_with("networking.istio.io/")
      && type_url.ends_with("/ServiceEntry"))
    return resource_type::service_entry;
  const auto* const found =
      std::ranges::find(known_types, type_url, &type_names::type_url);
  if (found == known_types.end())
    return std::nullopt;
  return static_cast<resource_type>(found - known_types.begin());
}

result<discovery_request>
parse_request(stream_mode mode, std::string_view bytes, encoded_names known) {
  if (known.size != 0)
    if (auto repeated = parse_repeated(bytes, known))
      return std::move(*repeated);
  const auto& at = mode == stream_mode::delta ? delta_layout : full_layout;
  discovery_request out;
  auto& to = out.fields;
  bool has_too_many = false;
  const auto add = [&has_too_many](auto& list, auto value) {
    has_too_many = has_too_many || list.size() >= names_max;
    if (!has_too_many)
      list.push_back(value);
  };
  const bool is_valid =
      visit_fields(bytes, [&](int number, std::string_view value) {
        if (number == at.names)
          add(to.names, value);
        else if (number == at.removed_names)
          add(to.removed_names, value);
        else if (number == at.initial_versions)
          add(to.initial_versions,
              std::pair(field_of(value, 1), field_of(value, 2)));
        else if (number == at.node)
          out.node = value;
        else if (number == at.type_url)
          out.type_url = value;
        else if (number == at.nonce)
          to.nonce = value;
        else if (number == at.error)
          to.rejection = field_of(value, 2);
      });
  if (!is_valid)
    return fail(errc::invalid_argument, "cannot parse the discovery request");
  if (has_too_many)
    return fail(errc::resource_exhausted,
                "too many resource names: the limit for one type is "
                    + std::to_string(names_max));
  if (mode == stream_mode::state_of_the_world
      && to.names.size() >= recognized_names_min) {
    std::size_t size = 0;
    for (const auto name : to.names)
      size += field_size(name.size());
    const auto sent = from_first_name(bytes).substr(0, size);
    if (sent.data() + sent.size()
        == to.names.back().data() + to.names.back().size())
      out.names_as_sent = {size, hash_of_names(sent)};
  }
  return out;
}

result<client_info> parse_node(std::string_view bytes) {
  if (bytes.size() > node_bytes_max)
    return fail(errc::invalid_argument, "the node is larger than 512 KiB");
  wire::Node node;
  if (!node.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
    return fail(errc::invalid_argument, "cannot parse the node");
  const auto metadata =
      [&node](std::string_view key) -> const wire::Struct::Value& {
    for (const auto& field : node.metadata().fields())
      if (field.key() == key)
        return field.value();
    return wire::Struct::Value::default_instance();
  };
  const auto text = [&](std::string_view key) {
    return client_text(metadata(key).string_value());
  };
  client_info out{client_text(node.id()),
                  client_text(node.cluster()),
                  agent_of(node),
                  {},
                  metadata("AUTHORIZATION").string_value()};
  if (ascii::lower(out.agent).starts_with("grpc"))
    out.scope.kind = client_kind::grpc;
  // Istio sends its own Kubernetes namespace under the same key.
  if (!out.id.contains('~'))
    out.scope.space = text("NAMESPACE");
  out.scope.source_cluster = text("XDS_CLUSTER");
  if (auto address = text("LISTENER_ADDRESS"); !address.empty())
    out.scope.listener_address = std::move(address);
  out.scope.place = {client_text(node.locality().region()),
                     client_text(node.locality().zone()),
                     client_text(node.locality().sub_zone())};
  auto done = read_services(metadata("CLUSTERS"), out.scope);
  if (done)
    done = read_labels(metadata("LABELS"), out.scope);
  if (const auto& port = metadata("LISTENER_PORT");
      done && port.ByteSizeLong() != 0)
    done = read_listener_port(port, out.scope);
  MUSTER_TRY(done);
  return out;
}

rpc::message response_encoder::encode(stream_mode mode,
                                      std::string_view type_url,
                                      const response& response) {
  wire::ResponseHead head;
  head.set_version_info(version_text(response.version));
  head.set_type_url(std::string(type_url));
  head.set_nonce(std::to_string(response.nonce));
  (mode == stream_mode::delta ? head.mutable_delta_control_plane()
                              : head.mutable_control_plane())
      ->set_identifier(server_id_);
  rpc::message out{head.SerializeAsString()};
  for (const auto name : response.removed)
    append_field(out.text, 6, name);

  std::size_t estimate = 0;
  for (const auto& one : response.resources)
    estimate += one.body->bytes.size() + 2 * one.name.size() + 128;
  std::string body;
  body.reserve(estimate);
  for (const auto& one : response.resources)
    append_resource(body, mode, response.type, one);
  if (body.size() < shared_body_min) {
    out.text += body;
    return out;
  }
  // Comparing the bytes ensures that no client gets another one's resources.
  out.shared = bodies_.find_or_make(
      response.version + std::to_underlying(mode),
      [&body](const std::string& other) { return other == body; },
      [&body] { return std::make_shared<const std::string>(std::move(body)); });
  return out;
}

} // namespace muster::xds
