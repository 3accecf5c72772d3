#include "protocols/apis/conflux/module.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include <spdlog/spdlog.h>

#include "protocols/apis/conflux/access/address.hpp"
#include "protocols/apis/conflux/access/authorization.hpp"
#include "protocols/apis/conflux/access/routes.hpp"
#include "protocols/apis/conflux/cluster/routes.hpp"
#include "protocols/apis/conflux/context.hpp"
#include "protocols/apis/conflux/graphql/routes.hpp"
#include "protocols/apis/conflux/grpc/services.hpp"
#include "protocols/apis/conflux/guards/routes.hpp"
#include "protocols/apis/conflux/guards/sealer.hpp"
#include "protocols/apis/conflux/http/responses.hpp"
#include "protocols/apis/conflux/http/routes.hpp"
#include "protocols/apis/conflux/maintenance/maintenance_jobs.hpp"
#include "protocols/apis/conflux/maintenance/routes.hpp"
#include "protocols/apis/conflux/operations/change_requests.hpp"
#include "protocols/apis/conflux/watch/notices.hpp"
#include "protocols/apis/conflux/watch/routes.hpp"
#include "protocols/apis/conflux/webhooks/outbox.hpp"
#include "protocols/apis/conflux/webhooks/routes.hpp"
#include "protocols/frontend/module/api_module.hpp"
#include "protocols/frontend/watch/watcher.hpp"

namespace muster::conflux {

namespace {

using console_route = std::pair<http::method, std::string_view>;

/// Tenants, roles, webhooks, keys and cluster operations are not among these.
constexpr console_route console_rows[] = {
    {http::method::get, "/v1/mgt/configs"},
    {http::method::post, "/v1/mgt/configs"},
    {http::method::get, "/v1/configs/{tenant}/{app}/{env}/{name}"},
    {http::method::get, "/v1/configs/{tenant}/{app}/{env}/{name}/versions"},
    {http::method::post, "/v1/configs/{tenant}/{app}/{env}/{name}/versions"},
    {http::method::get,
     "/v1/configs/{tenant}/{app}/{env}/{name}/versions/{version_id}"},
    {http::method::get, "/v1/configs/{tenant}/{app}/{env}/{name}/resolve"},
    {http::method::post, "/v1/configs/{tenant}/{app}/{env}/{name}/publish"},
    {http::method::put, "/v1/configs/{tenant}/{app}/{env}/{name}/releases"},
    {http::method::get, "/v1/mgt/proposals"},
    {http::method::get, "/v1/mgt/proposals/{id}"},
    {http::method::post, "/v1/mgt/proposals/{id}/approve"},
    {http::method::post, "/v1/mgt/proposals/{id}/reject"},
    {http::method::post, "/_auth/check"}};

/// The handlers check Conflux's roles and quotas, and write the audit records.
std::optional<common::permission> console_permission(const common::route& row) {
  if (std::ranges::count(console_rows, console_route{row.verb, row.pattern})
      == 0)
    return std::nullopt;
  // The console sends no webhook signature, so a decision needs a login.
  return row.needs.what == common::action::none ? audited_in_handler
                                                : row.needs;
}

bool is_offered_in_console(const frontend::module_context& context) {
  if (frontend::console_may_use_shared_port(
          frontend::settings_context_of(context)))
    return true;
  spdlog::info("the console's Conflux pages are disabled, because they would "
               "bypass shared.address. Set core.auth.console.enabled to use "
               "them with a login");
  return false;
}

std::string data_of(std::string_view pattern) {
  if (pattern.ends_with("/address"))
    return "server status";
  if (pattern.contains("/_cluster/") && !pattern.contains("/gc"))
    return "cluster members";
  if (pattern.contains("/webhooks"))
    return "webhooks";
  const bool is_of_tenant =
      pattern.contains("/tenants") && !pattern.contains("/configs");
  return is_of_tenant || pattern.starts_with("/_auth/") ? "tenants" : "configs";
}

key_sources key_sources_in(const keys::setting_groups& settings,
                           const sealing::key_services& services) {
  const auto& own = settings.of<api_settings>();
  key_sources sources{own.key_file, own.kms_url,     own.kms_token.text,
                      own.kms_ca,   own.default_kek, own.kms_redirect_networks};
  if (own.uses_aws_kms)
    sources.aws_kms = settings.of<aws::kms_settings>();
  sources.services = services;
  return sources;
}

auto webhook_targets_in(const api_settings& own) {
  return frontend::webhook_targets::read("conflux.webhooks",
                                         own.webhook_networks, own.webhook_ca);
}

class conflux_module final : public frontend::api_module {
public:
  result<void>
  check_before_start(const keys::setting_groups& settings,
                     const sealing::key_services& key_services) const override {
    MUSTER_TRY(webhook_targets_in(settings.of<api_settings>()));
    return check_key_sources(key_sources_in(settings, key_services));
  }

  result<void> start(const frontend::module_context& context) override {
    const auto& own = context.settings.of<api_settings>();
    address_->port = context.http_port;
    if (!frontend::covers_address(context.address, context.server_address))
      address_->host = context.address;
    shared_ = std::make_shared<api_context>();
    shared_->auth = context.auth;
    shared_->authn = context.authenticator;
    shared_->audit = context.audit;
    shared_->watchers =
        std::make_shared<frontend::watch_group>(context.watches);
    shared_->watches = std::make_shared<watch_limits>();
    shared_->rates = std::make_shared<rate_meter>();
    shared_->content_bytes_max = context.config_bytes_max;
    auto seals =
        make_sealer(key_sources_in(context.settings, context.key_services));
    MUSTER_TRY(seals);
    shared_->seals = std::move(*seals);
    auto webhooks = webhook_targets_in(own);
    MUSTER_TRY(webhooks);
    shared_->webhooks = std::move(*webhooks);
    deliveries_ = start_deliveries(context.jobs, shared_->webhooks);
    shared_->background_jobs =
        std::make_shared<maintenance_jobs>(context.jobs, own.collect_every);
    shared_->background_jobs->start();
    context.metrics->add_warnings(
        [weak = std::weak_ptr(shared_->background_jobs)](auto& to) {
          if (const auto alive = weak.lock())
            alive->add_warnings(to);
        });
    return {};
  }

  frontend::api_tables tables() const override {
    frontend::api_tables out{{webhook_product(shared_), rewrap_product(shared_),
                              maintenance_product(shared_),
                              watch_product(shared_), graphql_product(shared_)},
                             {grpc_services(shared_)},
                             {address_product(address_)}};
    for (auto& one : config_products(shared_))
      out.http.push_back(std::move(one));
    for (auto* products_of : {access_products, cluster_products})
      for (auto& one : products_of(shared_))
        out.http.push_back(std::move(one));
    return out;
  }

  std::shared_ptr<const frontend::change_source>
  config_changes(const frontend::module_context& context) const override {
    return context.settings.of<api_settings>().enabled
               ? make_change_source(shared_)
               : nullptr;
  }

  frontend::console_filter
  console_permissions(const frontend::settings_context& node) const override {
    return frontend::console_may_use_shared_port(node) ? &console_permission
                                                       : nullptr;
  }

  void describe_access(const frontend::settings_context& node,
                       const frontend::reachable_endpoint& endpoint,
                       frontend::anonymous_access& access) const override {
    const auto& needs = endpoint.needs;
    if (needs.where == common::scope::metrics)
      return;
    if (needs.where != common::scope::accounts)
      access.subjects = {"cluster status"};
    else if (node.has_accounts) // A webhook's signature is a credential.
      access.subjects.clear();
    else
      access = {{data_of(endpoint.pattern)}, access.is_write, true};
  }

  std::optional<frontend::console_api>
  console_routes(const frontend::module_context& context) const override {
    if (!is_offered_in_console(context))
      return std::nullopt;
    frontend::console_api out{config_products(shared_), context.http_port};
    for (auto& one : access_products(shared_))
      out.routes.push_back(std::move(one));
    return out;
  }

  void stop() override {
    shared_->watchers->stop();
    if (shared_->background_jobs)
      shared_->background_jobs->stop();
    if (deliveries_)
      frontend::stop_dispatcher(*deliveries_);
    if (shared_->seals)
      stop_sealer(*shared_->seals);
    // A port that stops sends no more bytes, and watchers have a last event.
    shared_->watchers->wait_empty(milliseconds{1'000});
  }

private:
  std::shared_ptr<api_context> shared_;
  std::shared_ptr<frontend::webhook_dispatcher> deliveries_;
  const std::shared_ptr<address_dependencies> address_ =
      std::make_shared<address_dependencies>();
};

} // namespace

std::unique_ptr<frontend::api_module> make_module() {
  return std::make_unique<conflux_module>();
}

} // namespace muster::conflux
