#include "actors/node/front_ends/module_ports.hpp"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <functional>
#include <iterator>
#include <string>
#include <string_view>
#include <utility>

#include <unistd.h>

#include <caf/actor_cast.hpp>
#include <spdlog/spdlog.h>

#include "actors/core/base/database_url.hpp"
#include "actors/node/encryption.hpp"
#include "actors/node/front_ends/http_settings.hpp"
#include "actors/node/interfaces.hpp"
#include "actors/node/limits.hpp"
#include "actors/node/security/strict_routes.hpp"
#include "actors/node/settings/host_resources.hpp"
#include "actors/node/settings/logging.hpp"
#include "actors/runtime/cluster/messages.hpp"
#include "actors/support/settings/values.hpp"
#include "muster/peer.pb.h"
#include "protocols/apis/console/session.hpp"
#include "protocols/base/async/ask.hpp"
#include "protocols/frontend/checks/dispute_monitor.hpp"
#include "protocols/frontend/pipeline/peer_address.hpp"
#include "protocols/frontend/store/datacenters.hpp"

namespace muster {

namespace {

void order_leadership_transfer(const api::node& node, partition_id partition,
                               node_id successor) {
  pb::PlacementCall call;
  call.mutable_order()->set_group(partition.value);
  call.mutable_order()->set_transfer_to(successor.value);
  common::tell(caf::actor_cast<runtime::placement_actor>(node.placement()),
               runtime::placement_here{call.SerializeAsString()});
}

frontend::main_port_context
main_port_context_of(const front_end_dependencies& from) {
  const auto& s = from.chosen;
  const auto url = mirror_url(s.database.url.text, s.database.allows_mysql);
  return {.context_path = s.server.context_path,
          .history_days = s.config.retention_days,
          .has_console_page = s.console.has_page,
          .mirror_product = url ? product_name(*url) : "",
          .login_type = s.auth.system_type,
          .member_lookup = s.cluster.lookup,
          .oidc = from.oidc,
          .enter_console =
              [path = s.console.context_path](const http::request& request,
                                              std::string_view token,
                                              std::chrono::seconds lasts) {
                return console::enter(request, path, token, lasts);
              }};
}

/// What all gRPC ports have in common.
rpc::server_settings grpc_settings_of(const front_end_dependencies& from) {
  const auto& s = from.chosen;
  rpc::server_settings server;
  server.tls = from.sdk_tls.context;
  server.plain_too = from.sdk_tls.plain_too;
  server.calls_max =
      std::min<std::size_t>(server.calls_max, s.memory.requests_max);
  server.overload = overload_rules_of(s);
  server.on_dropped = [traffic = from.traffic](std::string_view peer) {
    traffic->count_overload({}, pipeline::parse_peer(peer).ip);
  };
  server.on_late =
      std::bind_front(&common::traffic_control::count_late, from.traffic);
  server.send_budget = from.send_budget;
  server.streams.stalled_after = s.grpc.push_timeout;
  server.pings = {s.grpc.keep_alive_time, s.grpc.keep_alive_timeout,
                  s.grpc.permit_keep_alive_time};
  return server;
}

frontend::sdk_port_context
sdk_port_context_of(const front_end_dependencies& from) {
  const auto& s = from.chosen;
  auto server = grpc_settings_of(from);
  server.address = s.grpc_address();
  server.port = s.sdk_port();
  // The limits count SDKs with a stream, and refuse others in their protocol.
  // Sockets are limited too, with room for SDKs that are still connecting.
  constexpr std::size_t spare_sockets = 64;
  const std::size_t sdks = s.grpc.connections_max;
  server.connections_max = sdks + sdks / 16 + spare_sockets;
  if (const std::size_t per_address = s.limits.connections_per_address)
    server.address_connections_max = 2 * per_address + spare_sockets;
  server.may_exceed =
      std::bind_front(&common::traffic_control::lets_exceed, from.traffic);
  server.message_bytes_max = s.grpc.inbound_bytes_max;
  // The largest message must fit, even if it is escaped throughout.
  server.memory_bytes_max = std::min<std::size_t>(
      server.memory_bytes_max,
      std::max(s.memory.grpc_receive_bytes, 4 * s.grpc.inbound_bytes_max));
  server.streams.queued_messages_max = s.grpc.push_queue_max;
  return {.server = std::move(server),
          // Two at least, so that a slow request does not hold up all others.
          .threads = std::max(2U, usable_cpus()),
          .request_bytes_max = std::max(s.memory.request_bytes,
                                        s.grpc.inbound_bytes_max * 3 / 2),
          .serve_clients =
              std::bind_front(&runtime::node::serve_clients, &from.node),
          .clients = std::bind_front(&runtime::node::clients, &from.node)};
}

frontend::module_context module_context_of(const front_end_dependencies& from) {
  const auto& s = from.chosen;
  const auto shared = port_of(frontend::shared_http_port, s);
  return {.settings = s,
          .jobs = from.jobs(),
          .watches = from.node.watches(),
          .tables = dynamic_cast<const raft::quick_reader*>(&from.tables),
          .metrics = from.metrics,
          .disputes = frontend::dispute_monitor::create(*from.metrics),
          .process = {.shut_down = [] { ::kill(::getpid(), SIGTERM); },
                      .reload_settings = [] { ::kill(::getpid(), SIGHUP); },
                      .log_level = &logging::level,
                      .listen_to_log = &logging::listen,
                      .transfer_leadership = &order_leadership_transfer},
          .auth = switches_of(s),
          .authenticator = from.authn,
          .audit = from.audit,
          .traffic = from.traffic,
          .is_strict = s.security.is_strict(),
          .server_address = s.server.address,
          .address = shared.address,
          .http_port = shared.port,
          .grpc_port = port_of(frontend::shared_grpc_port, s).port,
          .main_port = main_port_context_of(from),
          .sdk_port = sdk_port_context_of(from),
          .datacenter = s.cluster.datacenter,
          .zone = s.cluster.zone,
          .datacenters = std::make_shared<common::datacenters>(),
          .config_bytes_max = s.config.content_bytes_max,
          .override_kept = s.naming.metadata_expire,
          .configured_log_level = s.log.level,
          .key_services = key_services_of(s),
          .enabled_modules = {},
          .all_modules = {}};
}

std::shared_ptr<const module_set>
make_modules(const front_end_dependencies& from) {
  auto out =
      std::make_shared<module_set>(module_set{{}, {}, module_context_of(from)});
  for (const auto& [spec, make] : module_entries()) {
    auto* api = out->all.emplace_back(make()).get();
    out->context.all_modules.push_back(api);
    if (!spec->is_enabled(from.chosen))
      continue;
    // Earlier versions started with such settings, so the node still does.
    if (lacks_certificate(*spec, from.chosen)) {
      spdlog::error("{} stays disabled, because its port must use TLS and "
                    "tls.cert is not set",
                    spec->title);
      continue;
    }
    out->enabled.push_back({spec, api});
    out->context.enabled_modules.push_back(spec->name);
  }
  return out;
}

bool uses_shared_port(const enabled_module& one) {
  return frontend::is_shared(one.spec->port)
         || frontend::is_shared(one.spec->grpc_port);
}

std::string endpoints_of(const module_port& port) {
  auto tcp = port.address + ":" + std::to_string(port.port);
  if (port.socket_path.empty())
    return tcp;
  return (port.port != 0 ? tcp + " and " : "") + "unix://" + port.socket_path;
}

/// Empty unless the name by which a browser reached `port` cannot be the
/// console's.
std::string console_host(const module_port& port, const settings& s) {
  const auto is_any = [](const std::string& address) {
    return address == "0.0.0.0" || address == "::";
  };
  const auto& own = s.server.address;
  return own == port.address || is_any(own) || is_any(port.address) ? "" : own;
}

/// One module with its ports, or all modules that use the shared ones.
class module_ports final : public front_end {
public:
  module_ports(front_end_dependencies parts,
               std::vector<enabled_module> modules)
      : parts_(std::move(parts)), modules_(std::move(modules)) {
    std::vector<const frontend::module_spec*> specs;
    std::ranges::transform(modules_, std::back_inserter(specs),
                           &enabled_module::spec);
    ports_ = ports_of(specs, parts_.chosen);
  }

  result<void> prepare_open() override {
    for (const auto& each : modules_) {
      started_.push_back(each.api);
      MUSTER_TRY(each.api->start(parts_.modules->context));
    }
    return {};
  }

  result<void> open() override {
    for (const auto& port : ports_) {
      if (port.spec->kind == frontend::port_kind::custom)
        continue;
      const bool is_http = port.spec->kind == frontend::port_kind::http;
      MUSTER_TRY(is_http ? open_http(port) : open_grpc(port));
    }
    for (auto* each : started_)
      MUSTER_TRY(each->on_listening(parts_.modules->context));
    return {};
  }

  std::string where() const override {
    std::string out;
    for (const auto* each : started_)
      out += each->describe_ports();
    for (const auto& port : ports_) {
      if (!out.empty() && port.spec == &frontend::shared_grpc_port) {
        out += ", gRPC on port " + std::to_string(port.port);
        continue;
      }
      std::string names;
      for (const auto& [spec, api] : modules_)
        if (spec->port == port.spec || spec->grpc_port == port.spec)
          names.append(names.empty() ? "" : " and ").append(spec->title);
      out += (out.empty() ? "" : ", ") + names + " on " + endpoints_of(port);
    }
    return out;
  }

  void prepare_stop() override {
    for (auto* each : started_)
      each->prepare_stop();
  }

  void stop(milliseconds grace) override {
    // The two shared ports divide their time.
    if (uses_shared_port(modules_.front()))
      grace /= 2;
    // The application stops again when it is destroyed.
    const auto started = std::exchange(started_, {});
    for (auto* each : started)
      each->stop();
    for (const auto& each : http_)
      each->stop(grace);
    for (const auto& each : grpc_)
      each->stop(grace);
    for (auto* each : started)
      each->on_closed(grace);
  }

private:
  result<void> open_http(const module_port& port) {
    auto& products = products_.emplace_back();
    for (const auto& [spec, api] : modules_) {
      if (spec->port != port.spec)
        continue;
      auto own = api->tables().http;
      if (parts_.chosen.security.is_strict() && !spec->enforces_strict_mode)
        strict_routes_.apply(own);
      std::ranges::move(own, std::back_inserter(products));
    }
    if (!port.spec->ui_path.empty())
      console::add_bookmark_redirects(products, std::string(port.spec->ui_path),
                                      parts_.modules->signpost,
                                      console_host(port, parts_.chosen));
    auto wanted = http_of(parts_);
    wanted.label = port.spec->name;
    wanted.bind = port.address;
    wanted.port = port.port;
    wanted.listens_on_tcp = port.port != 0;
    wanted.socket_path = port.socket_path;
    wanted.socket_mode = values::file_mode(port.socket_mode).value();
    if (port.connections_max != 0)
      wanted.limits.connections_max = port.connections_max;
    wanted.reads_forms = false;
    http_.push_back(std::make_unique<http::server>(
        std::move(wanted), parts_.node, parts_.pool, products, parts_.metrics));
    MUSTER_TRY(http_.back()->start());
    for (const auto& [spec, api] : modules_)
      if (spec->port == port.spec) {
        const auto client = http_.back()->make_local_client();
        api->on_http_port(parts_.modules->context, client);
        for (const auto& other : parts_.modules->enabled)
          other.api->on_any_http_port(spec->name, client);
      }
    return {};
  }

  result<void> open_grpc(const module_port& port) {
    const auto& s = parts_.chosen;
    std::vector<pipeline::grpc_api> apis;
    for (const auto& [spec, api] : modules_)
      if (spec->grpc_port == port.spec)
        std::ranges::move(api->tables().grpc, std::back_inserter(apis));
    auto methods =
        pipeline::serve_grpc(apis, {parts_.node,
                                    {switches_of(s), parts_.node, parts_.authn},
                                    parts_.traffic,
                                    parts_.audit,
                                    parts_.metrics});
    auto server = grpc_settings_of(parts_);
    server.address = port.address;
    server.port = port.port;
    server.plain_too = server.plain_too && !port.needs_tls;
    server.connections_max = s.grpc.connections_max;
    server.memory_bytes_max = s.memory.grpc_receive_bytes;
    auto started =
        rpc::server::start(std::move(server), std::move(methods), parts_.pool);
    MUSTER_TRY(started);
    grpc_.push_back(std::move(*started));
    return {};
  }

  const front_end_dependencies parts_;
  const std::vector<enabled_module> modules_; ///< never empty
  std::vector<module_port> ports_;
  std::vector<frontend::api_module*> started_;
  strict_routes strict_routes_;
  std::vector<std::vector<common::product>> products_;
  std::vector<std::unique_ptr<http::server>> http_;
  std::vector<std::unique_ptr<rpc::server>> grpc_;
};

} // namespace

std::vector<std::unique_ptr<front_end>>
make_front_ends(front_end_dependencies deps) {
  declare_secret_paths();
  deps.send_budget = make_send_budget(deps);
  add_response_cache_metrics(deps);
  deps.modules = make_modules(deps);
  std::vector<enabled_module> sharing;
  std::ranges::copy_if(deps.modules->enabled, std::back_inserter(sharing),
                       &uses_shared_port);
  std::vector<std::unique_ptr<front_end>> all;
  if (!sharing.empty())
    all.push_back(std::make_unique<module_ports>(deps, std::move(sharing)));
  all.push_back(make_main_port(deps));
  // These stop after the main port, which may serve their routes.
  for (const auto& each : deps.modules->enabled)
    if (!uses_shared_port(each))
      all.push_back(std::make_unique<module_ports>(deps, std::vector{each}));
  return all;
}

} // namespace muster
