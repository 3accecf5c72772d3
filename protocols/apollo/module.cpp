#include "protocols/apollo/module.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <spdlog/spdlog.h>

#include "protocols/apollo/access/routes.hpp"
#include "protocols/apollo/answers.hpp"
#include "protocols/apollo/clients/routes.hpp"
#include "protocols/apollo/clients/service.hpp"
#include "protocols/apollo/context.hpp"
#include "protocols/apollo/items/routes.hpp"
#include "protocols/apollo/lists.hpp"
#include "protocols/apollo/nacos/nacos_sync.hpp"
#include "protocols/apollo/nacos/routes.hpp"
#include "protocols/apollo/open_api/migration.hpp"
#include "protocols/apollo/releasing/routes.hpp"
#include "protocols/apollo/structure/routes.hpp"
#include "protocols/frontend/module/api_module.hpp"
#include "protocols/frontend/watch/watcher.hpp"

namespace muster::apollo {

namespace {

void add_open_api(std::vector<common::product>& products,
                  const std::shared_ptr<const api_context>& shared) {
  for (const auto table :
       {permission_routes(), caller_routes(), user_token_routes(),
        audit_routes(), app_routes(), namespace_routes(), server_routes(),
        item_routes(), transfer_routes(), release_routes(), instance_routes(),
        migration_routes(), link_routes()})
    products.push_back(open_api_product(table, shared));
}

std::vector<std::string> parse_envs(std::string_view list) {
  std::vector<std::string> envs;
  for (const auto& word : words_in(list))
    if (auto name = model::apollo::env_named(word);
        std::ranges::find(envs, name) == envs.end())
      envs.push_back(std::move(name));
  return envs;
}

class apollo_module final : public frontend::api_module {
public:
  result<void> start(const frontend::module_context& context) override {
    const auto& own = context.settings.of<api_settings>();
    // Conflux has its own /health on the same port.
    serves_health_ =
        std::ranges::count(context.enabled_modules, "conflux") == 0;
    shared_ = std::make_shared<api_context>();
    shared_->envs = parse_envs(own.envs);
    shared_->admin_token = own.admin_token.text;
    shared_->auth = context.auth;
    shared_->authn = context.authenticator;
    shared_->audit = context.audit;
    shared_->rates = std::make_shared<common::rate_limiter>();
    shared_->waiting = std::make_shared<frontend::watch_group>(context.watches);
    if (shared_->envs.empty())
      return fail(
          errc::invalid_argument,
          "apollo.envs is empty; list at least one environment, such as DEV");
    if (context.auth.open && !context.is_strict)
      spdlog::warn("accounts do not protect Apollo's client API: anyone who "
                   "reaches port {} can read the releases of an application "
                   "that has no enabled access key",
                   context.http_port);
    if (auto started = clients_.start(
            context.jobs.node,
            {context.address, context.http_port, own.service_url}, *shared_);
        !started)
      return started;
    auto mirror =
        start_nacos_sync(context.jobs, *shared_, own.mirror_namespace);
    if (!mirror)
      return std::unexpected(mirror.error());
    shared_->background_jobs = std::move(*mirror);
    clients_.start_job(context.jobs, *shared_);
    add_client_metrics(*context.metrics, *shared_);
    return {};
  }

  frontend::api_tables tables() const override {
    return {.http = all_routes(serves_health_),
            .secret_paths = paths_with_secrets};
  }

  std::vector<common::product> main_port_routes() const override {
    return all_routes(false);
  }

  std::vector<common::product> console_routes() const override {
    auto own = std::make_shared<api_context>(*shared_);
    own->is_consoles = true;
    std::vector<common::product> products;
    add_open_api(products, own);
    return products;
  }

  void stop() override {
    clients_.stop();
    if (shared_->background_jobs)
      stop_nacos_sync(*shared_->background_jobs);
  }

private:
  /// The client API comes first, because the router tries patterns in turn.
  std::vector<common::product> all_routes(bool with_health) const {
    std::vector<common::product> products;
    for (const auto table :
         {config_routes(), notification_routes(), meta_routes()})
      products.push_back(product_of(table, shared_));
    if (with_health)
      products.push_back(product_of(health_routes(), shared_));
    add_open_api(products, shared_);
    return products;
  }

  std::shared_ptr<api_context> shared_;
  config_service clients_;
  bool serves_health_ = true;
};

} // namespace

std::unique_ptr<frontend::api_module> make_module() {
  return std::make_unique<apollo_module>();
}

} // namespace muster::apollo
