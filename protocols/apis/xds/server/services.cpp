#include "protocols/apis/xds/server/services.hpp"

#include <optional>
#include <string>
#include <utility>

#include "protocols/apis/xds/server/session.hpp"
#include "xds/base.pb.h"

namespace muster::xds {

namespace {
namespace grpc_rows {

using boost::asio::awaitable;
using enum resource_type;
using enum stream_mode;

constexpr std::size_t fetch_bytes_max = std::size_t{16} << 20U;

/// Each service is then filtered by the caller's permissions.
constexpr common::permission may_discover{common::scope::open,
                                          common::action::read,
                                          common::resource::identity, "xds"};

hub& hub_of(const pipeline::grpc_call& call) {
  return *call.dependencies<api_context>().streams;
}

/// gRPC's xDS clients cannot send metadata, so the node may have credentials.
template <stream_mode Mode>
result<pipeline::decoded_request> decode(std::string_view bytes) {
  const auto parsed = parse_request(Mode, bytes);
  auto client =
      parsed ? parse_node(parsed->node) : std::unexpected(parsed.error());
  MUSTER_TRY(client);
  auto authorization = std::exchange(client->authorization, {});
  return pipeline::decoded_request{
      std::make_shared<client_info>(std::move(*client)),
      {},
      std::move(authorization)};
}

template <stream_mode Mode, resource_type... Only>
std::shared_ptr<rpc::stream_events>
open(const std::shared_ptr<pipeline::grpc_call>& call) {
  return std::make_shared<session>(call, Mode,
                                   std::optional<resource_type>(Only...));
}

/// Responds as a new stream would to the same request.
result<std::string> fetch_now(const pipeline::grpc_call& call,
                              std::string_view bytes, resource_type type) {
  auto& loop = hub_of(call).here();
  auto scope = scope_of(call.decoded<client_info>(), hub_of(call).settings,
                        state_of_the_world, type);
  scope.caller = call.caller().who;
  const auto view =
      loop.view_for(std::make_shared<const client_scope>(std::move(scope)));
  if (!view)
    return fail(errc::unavailable, "this node has not loaded its services and "
                                   "rules yet; retry on another node");
  auto asked = parse_request(state_of_the_world, bytes).value().fields;
  asked.type = type;
  stream_state state(state_of_the_world, loop.names, fetch_bytes_max);
  MUSTER_TRY(state.on_request(asked, {}));
  state.set_view(view);
  const auto encode = [&](const response& what) {
    return loop.encoder.encode(state_of_the_world, type_url_of(type), what);
  };
  auto out = encode({.type = type});
  const auto done =
      state.advance({}, [&](const response& what) { out = encode(what); });
  MUSTER_TRY(done);
  if (state.of(type).has_backlog())
    return fail(errc::resource_exhausted,
                "the response is larger than 16 MiB; use a stream");
  return out.shared ? out.text + *out.shared : out.text;
}

template <resource_type Type>
awaitable<result<std::string>> fetch(pipeline::grpc_call& call,
                                     const rpc::unary_call& from) {
  co_return fetch_now(call, from.request(), Type);
}

awaitable<result<std::string>> check_health(pipeline::grpc_call& call,
                                            const rpc::unary_call& /*from*/) {
  constexpr std::uint64_t serving = 1;
  constexpr std::uint64_t not_serving = 2;
  const bool is_ready = call.node().state() != api::node_state::draining
                        && !api::is_closed(call.node())
                        && hub_of(call).latest();
  wire::Number status;
  status.set_value(is_ready ? serving : not_serving);
  co_return status.SerializeAsString();
}

template <stream_mode Mode, resource_type... Only>
constexpr pipeline::grpc_method streaming(std::string_view service,
                                          std::string_view name) {
  return {.service = service,
          .name = name,
          .needs = may_discover,
          .stream = &open<Mode, Only...>,
          .decode = &decode<Mode>,
          .counts_as_connection = true};
}

template <resource_type Type>
constexpr pipeline::grpc_method fetching(std::string_view service,
                                         std::string_view name) {
  return {.service = service,
          .name = name,
          .needs = may_discover,
          .unary = &fetch<Type>,
          .decode = &decode<state_of_the_world>};
}

constexpr std::string_view ads =
    "envoy.service.discovery.v3.AggregatedDiscoveryService";
constexpr std::string_view cds =
    "envoy.service.cluster.v3.ClusterDiscoveryService";
constexpr std::string_view eds =
    "envoy.service.endpoint.v3.EndpointDiscoveryService";
constexpr std::string_view lds =
    "envoy.service.listener.v3.ListenerDiscoveryService";
constexpr std::string_view rds = "envoy.service.route.v3.RouteDiscoveryService";

constexpr pipeline::grpc_method rows[] = {
    streaming<state_of_the_world>(ads, "StreamAggregatedResources"),
    streaming<delta>(ads, "DeltaAggregatedResources"),
    streaming<state_of_the_world, cluster>(cds, "StreamClusters"),
    streaming<delta, cluster>(cds, "DeltaClusters"),
    fetching<cluster>(cds, "FetchClusters"),
    streaming<state_of_the_world, endpoints>(eds, "StreamEndpoints"),
    streaming<delta, endpoints>(eds, "DeltaEndpoints"),
    fetching<endpoints>(eds, "FetchEndpoints"),
    streaming<state_of_the_world, listener>(lds, "StreamListeners"),
    streaming<delta, listener>(lds, "DeltaListeners"),
    fetching<listener>(lds, "FetchListeners"),
    streaming<state_of_the_world, routes>(rds, "StreamRoutes"),
    streaming<delta, routes>(rds, "DeltaRoutes"),
    fetching<routes>(rds, "FetchRoutes"),
    {"grpc.health.v1.Health", "Check", common::always_public, &check_health},
};

} // namespace grpc_rows
} // namespace

pipeline::grpc_api grpc_services(std::shared_ptr<const api_context> shared) {
  return {.product = "xds",
          .package = {},
          .methods = grpc_rows::rows,
          .parts = std::move(shared),
          .accepts_passwords = true};
}

} // namespace muster::xds
