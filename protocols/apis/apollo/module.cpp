#include "protocols/apis/apollo/module.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <spdlog/spdlog.h>

#include "protocols/apis/apollo/access/routes.hpp"
#include "protocols/apis/apollo/access/secrets.hpp"
#include "protocols/apis/apollo/clients/routes.hpp"
#include "protocols/apis/apollo/clients/service.hpp"
#include "protocols/apis/apollo/context.hpp"
#include "protocols/apis/apollo/items/routes.hpp"
#include "protocols/apis/apollo/lists.hpp"
#include "protocols/apis/apollo/nacos/nacos_sync.hpp"
#include "protocols/apis/apollo/nacos/routes.hpp"
#include "protocols/apis/apollo/open_api/migration.hpp"
#include "protocols/apis/apollo/releasing/change_requests.hpp"
#include "protocols/apis/apollo/releasing/routes.hpp"
#include "protocols/apis/apollo/responses.hpp"
#include "protocols/apis/apollo/structure/routes.hpp"
#include "protocols/frontend/module/api_module.hpp"
#include "protocols/frontend/watch/watcher.hpp"
#include "protocols/outbound/probing/networks.hpp"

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
  for (const auto& word : split_comma_list(list))
    if (auto name = model::apollo::env_named(word);
        std::ranges::find(envs, name) == envs.end())
      envs.push_back(std::move(name));
  return envs;
}

/// The endings of the paths that the console's pages read and change. They
/// cannot reach tokens and settings, or change roles.
constexpr std::string_view console_reads[] = {
    "/openapi/v1/apps",
    "/envclusters",
    "/namespaces",
    "/{namespaceName}",
    "/branches",
    "/rules",
    "/releases/latest",
    "/histories",
    "/comparison",
    "/instances/by-namespace",
    "/instances/by-release",
    "/by-namespace-and-releases-not-in",
    "/details",
    "/commits",
    "/lock",
    "/appnamespaces",
    "/organizations",
    "/search/by-text",
    "/{env}/accesskeys",
    "/{appId}/permissions/{permissionType}",
    "/create-application"};
constexpr std::string_view console_changes[] = {
    "/items",
    "/items/{key}",
    "/items/{action}",
    "/{encodedKey}",
    "/releases",
    "/rollback",
    "/branches",
    "/{branchName}",
    "/{branchName}/merge",
    "/rules",
    "/openapi/v1/apps",
    "/clusters",
    "/namespaces",
    "/appnamespaces",
    "/{env}/accesskeys",
    "/{env}/accesskeys/{accessKeyId}",
    "/activation",
    "/deactivation"};

/// A login is enough, because the Open API checks Apollo's roles and writes the
/// audit records.
std::optional<common::permission> console_permission(const common::route& row) {
  using ends = std::span<const std::string_view>;
  const bool reads = row.verb == http::method::get;
  if (row.pattern.starts_with("/openapi/v1/"))
    for (const auto end : reads ? ends{console_reads} : ends{console_changes})
      if (row.pattern.ends_with(end))
        return common::permission{.where = common::scope::console,
                                  .what = common::action::read,
                                  .of = common::resource::identity,
                                  .recorded = common::audited::nothing};
  return std::nullopt;
}

/// Without accounts the console acts as Apollo's super administrator, which
/// must not bypass the admin token or a port that is bound to loopback.
bool may_offer_in_console(const frontend::settings_context& node) {
  const auto port = frontend::shared_http_port.read(node.settings);
  const bool is_local_only = probing::is_loopback(node.address_of(port))
                             && !probing::is_loopback(node.server_address);
  return node.has_accounts
         || (node.settings.of<api_settings>().admin_token.text.empty()
             && !is_local_only);
}

bool is_offered_in_console(const frontend::module_context& context) {
  if (may_offer_in_console(frontend::settings_context_of(context)))
    return true;
  const bool has_token =
      !context.settings.of<api_settings>().admin_token.text.empty();
  spdlog::info("the console's Apollo pages are disabled, because they would "
               "bypass {}. Set core.auth.console.enabled to use them with a "
               "login",
               has_token ? "apollo.admin-token"
                         : "the loopback address of Apollo's port");
  return false;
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
    MUSTER_TRY(clients_.start(
        context.jobs.node,
        {context.address, context.http_port, own.service_url}, *shared_));
    auto mirror = start_nacos_sync(context.jobs, *shared_, own.mirror_namespace,
                                   *context.metrics);
    MUSTER_TRY(mirror);
    shared_->background_jobs = std::move(*mirror);
    clients_.start_job(context.jobs, *shared_, *context.metrics);
    add_client_metrics(*context.metrics, *shared_);
    return {};
  }

  std::vector<std::string>
  environments(const frontend::module_context& context) const override {
    const auto& own = context.settings.of<api_settings>();
    return parse_envs(own.enabled ? own.envs : "");
  }

  std::shared_ptr<const frontend::change_source>
  config_changes(const frontend::module_context& context) const override {
    auto envs = environments(context);
    return envs.empty() ? nullptr : make_change_source(std::move(envs));
  }

  frontend::api_tables tables() const override {
    return {.http = all_routes(serves_health_),
            .secret_paths = paths_with_secrets};
  }

  std::vector<common::product> main_port_routes() const override {
    return all_routes(false);
  }

  frontend::console_filter
  console_permissions(const frontend::settings_context& node) const override {
    return may_offer_in_console(node) ? &console_permission : nullptr;
  }

  void describe_access(const frontend::settings_context& node,
                       const frontend::reachable_endpoint& endpoint,
                       frontend::anonymous_access& access) const override {
    if (endpoint.needs.where != common::scope::product)
      return;
    if (endpoint.is_through_console)
      access.subjects = {"items and releases", "apps", "access keys"};
    else if (endpoint.needs.strict == common::strict_rule::product_credential)
      access = {{"releases of apps without an access key"}, false, true};
    else
      access.subjects = {"Open API tokens", "all apps (with such a token)"};
    const bool is_guarded =
        endpoint.needs.strict == common::strict_rule::product_credential
            ? node.is_strict
            : node.has_accounts
                  || !node.settings.of<api_settings>().admin_token.text.empty();
    if (is_guarded)
      access.subjects.clear();
  }

  std::optional<frontend::console_api>
  console_routes(const frontend::module_context& context) const override {
    if (!is_offered_in_console(context))
      return std::nullopt;
    auto own = std::make_shared<api_context>(*shared_);
    own->is_console_context = true;
    frontend::console_api out{{}, context.http_port};
    // Access keys are the clients' access control, which strict mode requires.
    out.has_acl = context.is_strict;
    add_open_api(out.routes, own);
    return out;
  }

  frontend::backup_check
  guard_backups(const frontend::module_context& context) override {
    const auto& token = context.settings.of<api_settings>().admin_token.text;
    // With accounts the caller is an administrator, and so one of Apollo.
    if (context.auth.any() || token.empty())
      return {};
    return [token](const http::request& request) -> result<void> {
      if (is_same_secret(request.header("X-Apollo-Token"), token))
        return {};
      return fail(errc::permission_denied,
                  "apollo.admin-token is set: a backup contains Apollo's "
                  "access keys and needs that token, which musterctl takes "
                  "from APOLLO_TOKEN");
    };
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
