#include "protocols/apis/nacos/module.hpp"

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "actors/api/node.hpp"
#include "actors/support/settings/values.hpp"
#include "protocols/apis/nacos/ai/http/routes.hpp"
#include "protocols/apis/nacos/ai/pending_writes.hpp"
#include "protocols/apis/nacos/clients/routes.hpp"
#include "protocols/apis/nacos/clients/survey.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/core/routes.hpp"
#include "protocols/apis/nacos/dns/zone.hpp"
#include "protocols/apis/nacos/http/audit.hpp"
#include "protocols/apis/nacos/http/audit_members.hpp"
#include "protocols/apis/nacos/http/configs/routes.hpp"
#include "protocols/apis/nacos/http/oauth.hpp"
#include "protocols/apis/nacos/http/parts.hpp"
#include "protocols/apis/nacos/http/prometheus.hpp"
#include "protocols/apis/nacos/http/routes.hpp"
#include "protocols/apis/nacos/http/topology.hpp"
#include "protocols/apis/nacos/http/transfer/routes.hpp"
#include "protocols/apis/nacos/http/watchers.hpp"
#include "protocols/apis/nacos/naming/check_runner.hpp"
#include "protocols/apis/nacos/naming/probe_routes.hpp"
#include "protocols/apis/nacos/naming/routes.hpp"
#include "protocols/apis/nacos/udp/pusher.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/module/api_module.hpp"
#include "protocols/frontend/module/dns_zones.hpp"

namespace muster::nacos {

namespace {

using frontend::module_context;

/// Names the data where the permission does not. Empty for other endpoints.
std::string_view data_of(const frontend::reachable_endpoint& endpoint) {
  const auto pattern = endpoint.pattern;
  const auto& needs = endpoint.needs;
  const bool is_public = needs.what == common::action::none;
  if (pattern.contains("/namespace") && needs.of != common::resource::fixed)
    return is_public ? "the list of namespaces" : "namespaces";
  if (is_public)
    return needs.recorded == common::audited::change
               ? "the first admin account (until it exists)"
               : "";
  if (pattern.starts_with("/v0"))
    return "MCP servers";
  if (pattern.contains("/ai/") || needs.fixed_name == "ai")
    return "the AI registry";
  if (pattern.contains("/lock") || needs.fixed_name == "grpc/lock")
    return "locks";
  if (pattern.contains("/listener") && needs.of == common::resource::identity)
    return "config listeners";
  return {};
}

class nacos_module final : public frontend::api_module {
public:
  result<void> start(const module_context& context) override {
    const auto& own = context.settings.of<api_settings>();
    const auto& jobs = context.jobs;
    path_ = context.main_port.context_path;
    has_service_discovery_ = own.service_discovery;
    auto pushes = udp::pusher::open(jobs.node, jobs.pool,
                                    {.bind = context.server_address});
    MUSTER_TRY(pushes);
    pushes_ = std::move(*pushes);
    context.metrics->add(pushes_->metrics());
    ai_writes_ = ai::start_pending_writes(jobs);
    fill_dependencies(context);
    auto checks =
        instance_checks::start(jobs, context.watches, api_->switches,
                               {own.checks_enabled, own.check_networks});
    MUSTER_TRY(checks);
    checks_ = std::move(*checks);
    context.metrics->add(checks_);
    questions_.emplace(probes_topic, probe_query_handler(checks_));
    questions_.emplace(audit_topic, audit_question_handler(context.audit));
    questions_.emplace(
        "", clients::survey_query_handler(jobs.node, jobs.pool, api_));
    return {};
  }

  /// The first product responds to paths that match no route.
  frontend::api_tables tables() const override {
    std::vector<common::product> all{
        http_product(api_, path_),
        clients::listeners_product(api_, path_),
        clients::naming_product(api_, path_),
        transfer::product(api_, path_),
        topology_product(topology_, path_),
        configs::admin_product(api_, path_),
        naming_admin_product(api_, path_),
        audit_product(audit_, path_),
        oauth_product(oauth_, path_),
        ai_product(api_, path_),
        mcp_registry_product(),
        prometheus_product(path_, has_service_discovery_)};
    add_core(all, api_, path_);
    all.push_back(probes_product(api_, checks_, path_));
    return {.main = std::move(all), .questions = questions_};
  }

  void describe_access(const frontend::settings_context& /*node*/,
                       const frontend::reachable_endpoint& endpoint,
                       frontend::anonymous_access& access) const override {
    if (const auto data = data_of(endpoint); !data.empty())
      access.subjects = {std::string(data)};
  }

  void on_closed(milliseconds /*grace*/) override {
    if (checks_)
      checks_->shut_down();
    if (pushes_)
      pushes_->stop();
    ai_writes_.reset();
  }

  result<void> add_dns_zone(const module_context& context,
                            frontend::dns_zones& to) override {
    const auto& own = context.settings.of<api_settings>();
    dns_settings wanted{values::items(own.dns_suffixes), own.dns_ttl,
                        context.jobs.node.facts().advertised_ip};
    if (wanted.suffixes.empty())
      return {};
    // DNS has no credentials, so it shows an instance's metadata only if the
    // API that registered it would show it to such a caller.
    wanted.metadata_of = [auth = context.auth,
                          of_catalog = to.shows_catalog_metadata](
                             const service_key& service) {
      access::caller anonymous;
      anonymous.who = auth.nobody;
      return metadata_access{
          .own = !auth.open
                 || anonymous.may(access::action::read,
                                  resource_name(naming_type, service.view())),
          .catalog = !*of_catalog || (*of_catalog)(service)};
    };
    wanted.near_zone = to.near_zone;
    auto zone = make_dns_zone(to.services, wanted);
    MUSTER_TRY(zone);
    to.all.push_back(std::move(*zone));
    return {};
  }

private:
  void fill_dependencies(const module_context& context) {
    const auto& port = context.main_port;
    topology_->balancer = [&node = context.jobs.node] {
      return node.balancer();
    };
    topology_->clients = port.clients;
    topology_->lookup = port.member_lookup;
    api_->pushes = pushes_.get();
    api_->watching = std::make_shared<watchers>(topology_);
    api_->switches = std::make_shared<naming_switches>();
    api_->rules = context.settings.of<api_settings>().rules_with(
        context.config_bytes_max);
    api_->retention_days = port.history_days;
    api_->console_ui_enabled = port.has_console_page;
    api_->datasource_platform = port.mirror_product;
    api_->authn = context.authenticator;
    api_->asks_who = context.auth.any();
    api_->log_in_by = port.login_type;
    audit_->log = context.audit;
    oauth_->oidc = port.oidc;
    oauth_->authn = context.authenticator;
    oauth_->enter_console = port.enter_console;
  }

  // The initial values are for listing the routes.
  std::string path_ = "/nacos";
  bool has_service_discovery_ = true;
  std::unique_ptr<udp::pusher> pushes_;
  std::shared_ptr<instance_checks> checks_;
  std::unique_ptr<frontend::job> ai_writes_;
  const std::shared_ptr<http_parts> api_ = std::make_shared<http_parts>();
  const std::shared_ptr<topology_parts> topology_ =
      std::make_shared<topology_parts>();
  const std::shared_ptr<audit_dependencies> audit_ =
      std::make_shared<audit_dependencies>();
  const std::shared_ptr<oauth_dependencies> oauth_ =
      std::make_shared<oauth_dependencies>();
  common::topic_handlers questions_;
};

} // namespace

std::unique_ptr<frontend::api_module> make_module() {
  return std::make_unique<nacos_module>();
}

} // namespace muster::nacos
