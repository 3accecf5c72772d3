#include <csignal>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <unistd.h>

#include <caf/actor_cast.hpp>
#include <spdlog/spdlog.h>

#include "actors/node/front_ends/shared_ports.hpp"
#include "actors/node/interfaces.hpp"
#include "actors/node/settings/logging.hpp"
#include "actors/runtime/cluster/messages.hpp"
#include "muster/peer.pb.h"
#include "protocols/common/metric_list.hpp"
#include "protocols/frontend/watch/watcher.hpp"
#include "protocols/memquorum/engines.hpp"
#include "protocols/memquorum/kafka/input.hpp"
#include "protocols/memquorum/presence.hpp"
#include "protocols/memquorum/routes.hpp"
#include "protocols/memquorum/services.hpp"
#include "protocols/nacos/http/metric_names.hpp"

namespace muster {

namespace {

class raft_metrics final : public prometheus::Collectable {
public:
  explicit raft_metrics(const api::node& node) : node_(node) {}

  std::vector<prometheus::MetricFamily> Collect() const override {
    common::metric_list out;
    memquorum::add_raft_metrics(node_, out);
    return out.take();
  }

private:
  const api::node& node_;
};

/// With the names that MemQuorum's alerts and dashboard ask for.
std::string scrape(const common::metrics_registry& metrics) {
  common::metric_list all(metrics.collect());
  nacos::add_nacos_names(all);
  for (auto& one : all.find("http_server_requests_seconds"))
    all.counter("http_requests_total", "HTTP requests handled",
                static_cast<double>(one.summary.sample_count),
                std::move(one.label));
  return all.text();
}

void end_process() {
  spdlog::info("shutdown requested through the MemQuorum API");
  ::kill(::getpid(), SIGTERM);
}

/// As the placement of groups orders it.
void hand_over(const api::node& node, partition_id group, node_id heir) {
  pb::PlacementCall call;
  call.mutable_order()->set_group(group.value);
  call.mutable_order()->set_transfer_to(heir.value);
  common::tell(caf::actor_cast<runtime::placement_actor>(node.placement()),
               runtime::placement_here{call.SerializeAsString()});
}

class memquorum_door final : public shared_door {
public:
  explicit memquorum_door(front_end_parts parts) : parts_(std::move(parts)) {}

  std::string_view name() const override { return "MemQuorum"; }

  result<void> open(std::vector<common::product>& products,
                    std::vector<pipeline::grpc_api>& grpc_apis) override {
    const auto shared = make_door();
    products.push_back(memquorum::http_product(shared));
    grpc_apis.push_back(memquorum::grpc_services(shared));
    metrics_ = std::make_shared<raft_metrics>(parts_.node);
    parts_.metrics->add(metrics_);
    return read_kafka();
  }

  void on_listening() override {
    auto& node = parts_.node;
    const auto port = parts_.chosen.shared.grpc_port;
    auto named = parts_.chosen.memquorum.node_id;
    if (named.empty())
      named = node.facts().advertised_ip + "-" + std::to_string(port);
    presence_.emplace(
        parts_.jobs(),
        memquorum::presence_settings{std::move(named), port,
                                     [&node](partition_id group, node_id heir) {
                                       hand_over(node, group, heir);
                                     }});
  }

  void stop() override {
    watchers_->stop();
    kafka_.reset();
    if (presence_)
      presence_->leave();
    presence_.reset();
    metrics_.reset();
  }

private:
  std::shared_ptr<const memquorum::door> make_door() const {
    auto out = std::make_shared<memquorum::door>();
    out->watchers = watchers_;
    out->tables = dynamic_cast<const raft::quick_reader*>(&parts_.tables);
    out->first_log_level = parts_.chosen.log.level;
    out->process = {&end_process, &logging::level,
                    [metrics = parts_.metrics] { return scrape(*metrics); }};
    return out;
  }

  result<void> read_kafka() {
    const auto& s = parts_.chosen;
    if (!s.memquorum.kafka_enabled)
      return {};
    auto input = memquorum::kafka::start_input(
        {s.memquorum.kafka_servers, s.memquorum.kafka_topic,
         s.memquorum.kafka_group, s.memquorum.kafka_properties_file},
        parts_.jobs(), *parts_.metrics);
    if (!input)
      return std::unexpected(std::move(input.error()));
    kafka_ = std::move(*input);
    return {};
  }

  const front_end_parts parts_;
  const std::shared_ptr<frontend::watch_group> watchers_ =
      std::make_shared<frontend::watch_group>(parts_.node.watches());
  std::shared_ptr<raft_metrics> metrics_;
  std::shared_ptr<const void> kafka_;
  std::optional<memquorum::presence> presence_;
};

} // namespace

api_tables memquorum_tables() {
  return {{memquorum::http_product(nullptr)},
          {memquorum::grpc_services(nullptr)}};
}

std::unique_ptr<shared_door> make_memquorum_door(const front_end_parts& parts) {
  if (!parts.chosen.memquorum.enabled)
    return nullptr;
  return std::make_unique<memquorum_door>(parts);
}

} // namespace muster
