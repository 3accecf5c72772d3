#include "actors/node/front_ends/shared_ports.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>

#include "actors/node/front_ends/http_settings.hpp"
#include "actors/node/security/strict_routes.hpp"

namespace muster {

namespace {

class shared_ports final : public front_end {
public:
  shared_ports(front_end_parts parts,
               std::vector<std::unique_ptr<shared_door>> doors)
      : parts_(std::move(parts)), doors_(std::move(doors)) {}

  result<void> open() override {
    std::vector<pipeline::grpc_api> grpc_apis;
    for (const auto& door : doors_)
      if (auto opened = door->open(products_, grpc_apis); !opened)
        return opened;
    if (auto opened = open_http(); !opened)
      return opened;
    if (parts_.chosen.has_shared_grpc())
      if (auto opened = open_grpc(grpc_apis); !opened)
        return opened;
    for (const auto& door : doors_)
      door->on_listening();
    return {};
  }

  std::string where() const override {
    const auto& s = parts_.chosen;
    std::string names;
    for (const auto& door : doors_)
      names += (names.empty() ? "" : " and ") + std::string(door->name());
    return names + " on " + s.shared_address() + ":"
           + std::to_string(s.shared.http_port)
           + (grpc_ ? ", gRPC on port " + std::to_string(s.shared.grpc_port)
                    : "");
  }

  void stop(milliseconds grace) override {
    for (const auto& door : doors_)
      door->stop();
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
    auto methods = pipeline::serve_grpc(
        apis, {parts_.node,
               {switches_of(s), parts_.node, parts_.who_is},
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
  const std::vector<std::unique_ptr<shared_door>> doors_;
  strict_routes strict_routes_;
  std::vector<common::product> products_;
  std::unique_ptr<http::server> http_;
  std::unique_ptr<rpc::server> grpc_;
};

} // namespace

std::unique_ptr<front_end> make_shared_ports(const front_end_parts& parts) {
  std::vector<std::unique_ptr<shared_door>> doors;
  for (auto* make : {make_apollo_door, make_conflux_door, make_memquorum_door})
    if (auto one = make(parts))
      doors.push_back(std::move(one));
  if (doors.empty())
    return nullptr;
  return std::make_unique<shared_ports>(parts, std::move(doors));
}

} // namespace muster
