#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>

#include "actors/core/cluster/client_balance.hpp"
#include "actors/node/accounts.hpp"
#include "actors/node/front_ends/front_end.hpp"
#include "actors/node/limits.hpp"
#include "actors/node/settings/host_resources.hpp"
#include "protocols/apis/nacos/grpc/sdk_server.hpp"
#include "protocols/apis/nacos/module.hpp"

namespace muster {

namespace {

nacos::remote::sdk_server_settings grpc_of(const settings& s) {
  nacos::remote::sdk_server_settings o;
  o.address = s.grpc_address();
  o.port = s.sdk_port();
  o.message_bytes_max = s.grpc.inbound_bytes_max;
  // Two at least, so that a slow request does not hold up all others.
  o.threads = std::max(2U, usable_cpus());
  // The largest message must fit, even if it is escaped throughout.
  o.memory_bytes_max = std::min<std::size_t>(
      o.memory_bytes_max,
      std::max(s.memory.grpc_receive_bytes, 4 * s.grpc.inbound_bytes_max));
  o.bytes_max = std::min<std::size_t>(
      o.bytes_max,
      std::max(s.memory.request_bytes, s.grpc.inbound_bytes_max * 3 / 2));
  o.calls_max = std::min<std::size_t>(o.calls_max, s.memory.requests_max);
  o.overload = overload_rules_of(s);
  o.streams.queued_messages_max = s.grpc.push_queue_max;
  o.auth = switches_of(s);
  o.streams.stalled_after = s.grpc.push_timeout;
  o.keepalive = {s.grpc.keep_alive_time, s.grpc.keep_alive_timeout,
                 s.grpc.permit_keep_alive_time};
  const auto& own = s.of<nacos::api_settings>();
  o.rules = own.rules_with(s.config.content_bytes_max);
  o.fuzzy_configs = {own.fuzzy_config_patterns_max, own.fuzzy_configs_max};
  o.fuzzy_services = {own.fuzzy_service_patterns_max, own.fuzzy_services_max};
  return o;
}

/// Asks all clients with streams to move to members that serve. False: there
/// are no such members, or no clients.
bool send_clients_away(const runtime::node& node) {
  const auto clients = node.clients();
  const auto targets = cluster::refuges(*node.members());
  if (!clients || targets.empty() || clients->counts().all == 0)
    return false;
  clients->shed(0, targets);
  return true;
}

class sdk_port final : public front_end {
public:
  explicit sdk_port(const front_end_dependencies& parts) : parts_(parts) {}

  result<void> open() override {
    auto wanted = grpc_of(parts_.chosen);
    wanted.authn = parts_.authn;
    wanted.traffic = parts_.traffic;
    wanted.audit = parts_.audit;
    wanted.send_budget = parts_.send_budget;
    wanted.tls = parts_.sdk_tls.context;
    wanted.plain_too = parts_.sdk_tls.plain_too;
    auto opened = nacos::remote::sdk_server::open(
        parts_.node, parts_.node.system(), std::move(wanted));
    MUSTER_TRY(opened);
    server_ = std::move(*opened);
    parts_.metrics->add(server_->metrics());
    parts_.node.serve_clients(server_->streams());
    return {};
  }

  std::string where() const override {
    const auto& s = parts_.chosen;
    const auto tls = s.tls_of_sdk();
    return std::string("SDK gRPC")
           + (!tls.is_on()    ? ""
              : tls.plain_too ? " with optional TLS"
                              : " with TLS")
           + " on " + s.grpc_address() + ":" + std::to_string(s.sdk_port());
  }

  void prepare_stop() override {
    began_ = std::chrono::steady_clock::now();
    leaving_ = send_clients_away(parts_.node);
  }

  /// Half of the time for requests in progress, the rest for what they started.
  void stop(milliseconds grace) override {
    if (server_ && leaving_)
      server_->wait_empty(std::chrono::ceil<milliseconds>(
          began_ + grace - std::chrono::steady_clock::now()));
    if (server_)
      server_->stop(grace / 2);
    parts_.node.serve_clients(nullptr);
  }

private:
  const front_end_dependencies parts_;
  std::unique_ptr<nacos::remote::sdk_server> server_;
  std::chrono::steady_clock::time_point began_;
  bool leaving_ = false; ///< clients were asked to go to other nodes
};

} // namespace

std::unique_ptr<front_end> make_sdk_port(const front_end_dependencies& parts) {
  return std::make_unique<sdk_port>(parts);
}

} // namespace muster
