#include "actors/node/front_ends/shared_ports.hpp"

#include <algorithm>
#include <csignal>
#include <cstddef>
#include <iterator>
#include <string>
#include <utility>

#include <unistd.h>

#include <caf/actor_cast.hpp>

#include "actors/node/front_ends/front_end.hpp"
#include "actors/node/front_ends/http_settings.hpp"
#include "actors/node/security/strict_routes.hpp"
#include "actors/node/settings/logging.hpp"
#include "actors/runtime/cluster/messages.hpp"
#include "muster/peer.pb.h"
#include "protocols/common/calls/ask.hpp"
#include "protocols/nacos/http/metric_names.hpp"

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

frontend::module_context module_context_of(const front_end_parts& from) {
  const auto& s = from.chosen;
  std::vector<std::string_view> names;
  names.reserve(from.modules.size());
  for (const auto& each : from.modules)
    names.push_back(each.spec->name);
  return {.settings = s,
          .jobs = from.jobs(),
          .watches = from.node.watches(),
          .tables = dynamic_cast<const raft::quick_reader*>(&from.tables),
          .metrics = from.metrics,
          .process = {.shut_down = [] { ::kill(::getpid(), SIGTERM); },
                      .log_level = &logging::level,
                      .transfer_leadership = &order_leadership_transfer,
                      .add_metric_aliases = &nacos::add_nacos_names},
          .auth = switches_of(s),
          .authenticator = from.authn,
          .audit = from.audit,
          .is_strict = s.security.is_strict(),
          .address = s.shared_address(),
          .http_port = s.shared.http_port,
          .grpc_port = s.shared.grpc_port,
          .config_bytes_max = s.config.content_bytes_max,
          .configured_log_level = s.log.level,
          .enabled_modules = std::move(names)};
}

class shared_ports final : public front_end {
public:
  explicit shared_ports(front_end_parts parts) : parts_(std::move(parts)) {}

  result<void> open() override {
    std::vector<pipeline::grpc_api> grpc_apis;
    for (const auto& each : parts_.modules) {
      started_.push_back(each.api.get());
      if (auto done = each.api->start(context_); !done)
        return done;
      auto tables = each.api->tables();
      std::ranges::move(tables.http, std::back_inserter(products_));
      std::ranges::move(tables.grpc, std::back_inserter(grpc_apis));
    }
    if (auto opened = open_http(); !opened)
      return opened;
    if (parts_.chosen.has_shared_grpc())
      if (auto opened = open_grpc(grpc_apis); !opened)
        return opened;
    for (auto* each : started_)
      each->on_listening(context_);
    return {};
  }

  std::string where() const override {
    const auto& s = parts_.chosen;
    std::string names;
    for (const auto& each : parts_.modules)
      names += (names.empty() ? "" : " and ") + std::string(each.spec->title);
    return names + " on " + s.shared_address() + ":"
           + std::to_string(s.shared.http_port)
           + (grpc_ ? ", gRPC on port " + std::to_string(s.shared.grpc_port)
                    : "");
  }

  void stop(milliseconds grace) override {
    for (auto* each : started_)
      each->stop();
    if (http_)
      http_->stop(grace / 2);
    if (grpc_)
      grpc_->stop(grace / 2);
  }

private:
  result<void> open_http() {
    auto wanted = http_of(parts_);
    wanted.label = "shared";
    wanted.bind = parts_.chosen.shared_address();
    wanted.port = parts_.chosen.shared.http_port;
    wanted.limits.connections_max = parts_.chosen.shared.connections_max;
    wanted.reads_forms = false;
    if (parts_.chosen.security.is_strict())
      strict_routes_.apply(products_);
    http_ = std::make_unique<http::server>(
        std::move(wanted), parts_.node, parts_.pool, products_, parts_.metrics);
    return http_->start();
  }

  result<void> open_grpc(std::span<const pipeline::grpc_api> apis) {
    const auto& s = parts_.chosen;
    auto methods =
        pipeline::serve_grpc(apis, {parts_.node,
                                    {switches_of(s), parts_.node, parts_.authn},
                                    parts_.traffic,
                                    parts_.audit,
                                    parts_.metrics});
    rpc::server_settings wanted;
    wanted.address = s.shared_address();
    wanted.port = s.shared.grpc_port;
    wanted.tls = parts_.sdk_tls.context;
    wanted.plain_too = parts_.sdk_tls.plain_too;
    wanted.connections_max = s.grpc.connections_max;
    wanted.memory_bytes_max = s.memory.grpc_receive_bytes;
    wanted.calls_max =
        std::min<std::size_t>(wanted.calls_max, s.memory.requests_max);
    wanted.send_budget = parts_.send_budget;
    wanted.streams.stalled_after = s.grpc.push_timeout;
    wanted.pings = {s.grpc.keep_alive_time, s.grpc.keep_alive_timeout,
                    s.grpc.permit_keep_alive_time};
    auto started =
        rpc::server::start(std::move(wanted), std::move(methods), parts_.pool);
    if (!started)
      return std::unexpected(started.error());
    grpc_ = std::move(*started);
    return {};
  }

  const front_end_parts parts_;
  const frontend::module_context context_ = module_context_of(parts_);
  std::vector<frontend::api_module*> started_;
  strict_routes strict_routes_;
  std::vector<common::product> products_;
  std::unique_ptr<http::server> http_;
  std::unique_ptr<rpc::server> grpc_;
};

} // namespace

std::vector<enabled_module> make_modules(const settings& chosen) {
  std::vector<enabled_module> all;
  for (const auto& [spec, make] : module_entries())
    if (spec->is_enabled(chosen))
      all.push_back({spec, make()});
  return all;
}

std::unique_ptr<front_end> make_shared_ports(const front_end_parts& parts) {
  if (parts.modules.empty())
    return nullptr;
  return std::make_unique<shared_ports>(parts);
}

} // namespace muster
