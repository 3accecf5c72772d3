#pragma once

#include <memory>

#include "actors/api/clients.hpp"
#include "actors/api/node.hpp"
#include "protocols/apis/nacos/grpc/registry.hpp"

namespace muster::nacos::remote {

/// The clients of a server, for those who move clients to other nodes. Keeps
/// the registry, so it may outlive the server. Any thread.
class streams final : public api::client_streams, public client_caches {
public:
  /// Who was asked this long ago and is still here does not move.
  static constexpr milliseconds moves_within{5'000};

  /// No SDK has this address in its list, so each picks the next one that it
  /// has. Without any address, the Go and Python SDKs would not move.
  static constexpr std::string_view any_member = "any-member.invalid:8848";

  /// `port`: where the clients are connected to.
  streams(std::shared_ptr<registry> clients, const api::node& node,
          std::uint16_t port)
      : clients_(std::move(clients)), node_(node), port_(port) {}

  api::client_counts counts() const override;
  std::vector<api::client_row> rows() const override;
  void
  visit(const std::function<void(const api::client_info&)>& use) const override;
  bool reset(std::string_view connection_id, std::string_view target) override;
  std::size_t shed(std::size_t keep,
                   std::span<const std::string> targets) override;
  void ask_cache(std::string_view connection_id, const key_view& config,
                 cache_reader then) override;

private:
  const std::shared_ptr<registry> clients_;
  const api::node& node_;
  const std::uint16_t port_;
};

} // namespace muster::nacos::remote
