#include <memory>
#include <utility>

#include "actors/node/accounts.hpp"
#include "actors/node/front_ends/shared_ports.hpp"
#include "actors/node/interfaces.hpp"
#include "protocols/conflux/access/gate.hpp"
#include "protocols/conflux/access/routes.hpp"
#include "protocols/conflux/cluster/routes.hpp"
#include "protocols/conflux/door.hpp"
#include "protocols/conflux/graphql/routes.hpp"
#include "protocols/conflux/grpc/services.hpp"
#include "protocols/conflux/guards/routes.hpp"
#include "protocols/conflux/guards/sealer.hpp"
#include "protocols/conflux/http/routes.hpp"
#include "protocols/conflux/keeper/keeper.hpp"
#include "protocols/conflux/keeper/routes.hpp"
#include "protocols/conflux/watch/notices.hpp"
#include "protocols/conflux/watch/routes.hpp"
#include "protocols/conflux/webhooks/courier.hpp"
#include "protocols/conflux/webhooks/routes.hpp"
#include "protocols/frontend/watch/watcher.hpp"

namespace muster {

namespace {

/// `door` is null where routes are only listed.
void add_routes(std::vector<common::product>& products,
                const std::shared_ptr<const conflux::door>& door) {
  products.push_back(conflux::webhook_product(door));
  products.push_back(conflux::rewrap_product(door));
  products.push_back(conflux::keeper_product(door));
  products.push_back(conflux::watch_product(door));
  products.push_back(conflux::graphql_product(door));
  for (auto& one : conflux::config_products(door))
    products.push_back(std::move(one));
  for (auto* list : {conflux::access_products, conflux::cluster_products})
    for (auto& one : list(door))
      products.push_back(std::move(one));
}

class conflux_door final : public shared_door {
public:
  explicit conflux_door(front_end_parts parts) : parts_(std::move(parts)) {
    door_->auth = switches_of(parts_.chosen);
    door_->who_is = parts_.who_is;
    door_->audit = parts_.audit;
    door_->watchers =
        std::make_shared<frontend::watch_group>(parts_.node.watches());
    door_->watches = std::make_shared<conflux::watch_limits>();
    door_->rates = std::make_shared<conflux::rate_meter>();
    door_->content_bytes_max = parts_.chosen.config.content_bytes_max;
  }

  std::string_view name() const override { return "Conflux"; }

  result<void> open(std::vector<common::product>& products,
                    std::vector<pipeline::grpc_api>& grpc_apis) override {
    if (auto started = start_parts(); !started)
      return started;
    add_routes(products, door_);
    grpc_apis.push_back(conflux::grpc_services(door_));
    return {};
  }

  void stop() override {
    door_->watchers->stop();
    if (door_->chores)
      door_->chores->stop();
    if (door_->webhooks)
      conflux::stop_courier(*door_->webhooks);
    if (door_->seals)
      conflux::stop_sealer(*door_->seals);
    // A port that stops takes no more bytes, and watchers have a last event.
    door_->watchers->wait_empty(milliseconds{1'000});
  }

private:
  /// What `door_` points to.
  result<void> start_parts() {
    const auto& s = parts_.chosen;
    auto seals = conflux::make_sealer(
        {s.conflux.key_file, s.conflux.kms_url, s.conflux.kms_token.text,
         s.conflux.kms_ca, s.conflux.default_kek});
    if (!seals)
      return std::unexpected(seals.error());
    door_->seals = std::move(*seals);
    auto courier = conflux::start_courier(
        parts_.jobs(), {s.conflux.webhook_networks, s.conflux.webhook_ca});
    if (!courier)
      return std::unexpected(courier.error());
    door_->webhooks = std::move(*courier);
    door_->chores = std::make_shared<conflux::keeper>(parts_.jobs(),
                                                      s.conflux.collect_every);
    door_->chores->start();
    return {};
  }

  const front_end_parts parts_;
  const std::shared_ptr<conflux::door> door_ =
      std::make_shared<conflux::door>();
};

} // namespace

api_tables conflux_tables() {
  api_tables out{.grpc = {conflux::grpc_services(nullptr)}};
  add_routes(out.http, nullptr);
  return out;
}

std::unique_ptr<shared_door> make_conflux_door(const front_end_parts& parts) {
  if (!parts.chosen.conflux.enabled)
    return nullptr;
  return std::make_unique<conflux_door>(parts);
}

} // namespace muster
