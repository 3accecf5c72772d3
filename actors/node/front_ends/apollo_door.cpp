#include <algorithm>
#include <memory>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/node/accounts.hpp"
#include "actors/node/front_ends/shared_ports.hpp"
#include "actors/node/interfaces.hpp"
#include "protocols/apollo/access/routes.hpp"
#include "protocols/apollo/answers.hpp"
#include "protocols/apollo/clients/routes.hpp"
#include "protocols/apollo/clients/service.hpp"
#include "protocols/apollo/door.hpp"
#include "protocols/apollo/items/routes.hpp"
#include "protocols/apollo/lists.hpp"
#include "protocols/apollo/nacos/keeper.hpp"
#include "protocols/apollo/nacos/routes.hpp"
#include "protocols/apollo/open_api/migration.hpp"
#include "protocols/apollo/releasing/routes.hpp"
#include "protocols/apollo/structure/routes.hpp"
#include "protocols/frontend/watch/watcher.hpp"

namespace muster {

namespace {

/// `door` is null where routes are only listed.
void add_products(std::vector<common::product>& products,
                  const std::shared_ptr<const apollo::door>& door) {
  using namespace apollo;
  for (const auto rows :
       {permission_routes(), caller_routes(), user_token_routes(),
        audit_routes(), app_routes(), namespace_routes(), server_routes(),
        item_routes(), transfer_routes(), release_routes(), instance_routes(),
        migration_routes(), link_routes()})
    products.push_back(open_api_product(rows, door));
}

/// These come first: the router tries patterns in turn.
void add_client_routes(std::vector<common::product>& products,
                       const std::shared_ptr<const apollo::door>& door,
                       bool with_health) {
  for (const auto rows : {apollo::config_routes(),
                          apollo::notification_routes(), apollo::meta_routes()})
    products.push_back(apollo::product_of(rows, door));
  if (with_health)
    products.push_back(apollo::product_of(apollo::health_routes(), door));
}

std::vector<std::string> envs_in(std::string_view list) {
  std::vector<std::string> envs;
  for (const auto& word : apollo::words_in(list))
    if (auto name = model::apollo::env_named(word);
        std::ranges::find(envs, name) == envs.end())
      envs.push_back(std::move(name));
  return envs;
}

class apollo_door final : public shared_door {
public:
  explicit apollo_door(front_end_parts parts) : parts_(std::move(parts)) {
    door_->envs = envs_in(parts_.chosen.apollo.envs);
    door_->admin_token = parts_.chosen.apollo.admin_token.text;
    door_->auth = switches_of(parts_.chosen);
    door_->who_is = parts_.who_is;
    door_->audit = parts_.audit;
    door_->rates = std::make_shared<common::rate_limiter>();
    door_->waiting =
        std::make_shared<frontend::watch_group>(parts_.node.watches());
  }

  std::string_view name() const override { return "Apollo"; }

  result<void> open(std::vector<common::product>& products,
                    std::vector<pipeline::grpc_api>& /*grpc_apis*/) override {
    if (door_->envs.empty())
      return fail(
          errc::invalid_argument,
          "apollo.envs is empty; list at least one environment, such as DEV");
    const auto& s = parts_.chosen;
    if (door_->auth.open && !s.security.is_strict())
      spdlog::warn("accounts do not protect Apollo's client API: anyone who "
                   "reaches port {} can read the releases of an application "
                   "that has no enabled access key",
                   s.shared.http_port);
    if (auto started = clients_.start(
            parts_.node,
            {s.shared_address(), s.shared.http_port, s.apollo.service_url},
            *door_);
        !started)
      return started;
    auto chores =
        apollo::start_keeper(parts_.jobs(), *door_, s.apollo.mirror_namespace);
    if (!chores)
      return std::unexpected(chores.error());
    door_->chores = std::move(*chores);
    clients_.start_job(parts_.jobs(), *door_);
    apollo::add_client_metrics(*parts_.metrics, *door_);
    add_client_routes(products, door_, !s.conflux.enabled);
    add_products(products, door_);
    return {};
  }

  void stop() override {
    clients_.stop();
    if (door_->chores)
      apollo::stop_keeper(*door_->chores);
  }

private:
  const front_end_parts parts_;
  const std::shared_ptr<apollo::door> door_ = parts_.apollo;
  apollo::config_service clients_;
};

} // namespace

api_tables apollo_tables() {
  api_tables out{.secret_paths = apollo::paths_with_secrets};
  add_client_routes(out.http, nullptr, true);
  add_products(out.http, nullptr);
  return out;
}

void add_apollo_for_console(std::vector<common::product>& products,
                            const apollo::door& door) {
  auto own = std::make_shared<apollo::door>(door);
  own->is_consoles = true;
  add_products(products, own);
}

std::vector<common::product>
apollo_for_main_port(const std::shared_ptr<const apollo::door>& door) {
  std::vector<common::product> products;
  add_client_routes(products, door, false);
  add_products(products, door);
  return products;
}

std::shared_ptr<apollo::door> make_apollo_parts(const settings& chosen) {
  return chosen.apollo.enabled ? std::make_shared<apollo::door>() : nullptr;
}

std::unique_ptr<shared_door> make_apollo_door(const front_end_parts& parts) {
  if (!parts.chosen.apollo.enabled)
    return nullptr;
  return std::make_unique<apollo_door>(parts);
}

} // namespace muster
