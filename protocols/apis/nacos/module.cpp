#include "protocols/apis/nacos/module.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/api/node.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/cluster/client_balance.hpp"
#include "actors/support/settings/values.hpp"
#include "protocols/apis/nacos/ai/http/routes.hpp"
#include "protocols/apis/nacos/ai/pending_writes.hpp"
#include "protocols/apis/nacos/change_requests.hpp"
#include "protocols/apis/nacos/clients/routes.hpp"
#include "protocols/apis/nacos/clients/survey.hpp"
#include "protocols/apis/nacos/codec/config_form.hpp"
#include "protocols/apis/nacos/codec/config_type.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/core/routes.hpp"
#include "protocols/apis/nacos/dns/zone.hpp"
#include "protocols/apis/nacos/grpc/message_table.hpp"
#include "protocols/apis/nacos/grpc/sdk_server.hpp"
#include "protocols/apis/nacos/grpc/unary.hpp"
#include "protocols/apis/nacos/http/audit.hpp"
#include "protocols/apis/nacos/http/audit_members.hpp"
#include "protocols/apis/nacos/http/configs/routes.hpp"
#include "protocols/apis/nacos/http/metric_names.hpp"
#include "protocols/apis/nacos/http/oauth.hpp"
#include "protocols/apis/nacos/http/parts.hpp"
#include "protocols/apis/nacos/http/prometheus.hpp"
#include "protocols/apis/nacos/http/routes.hpp"
#include "protocols/apis/nacos/http/topology.hpp"
#include "protocols/apis/nacos/http/transfer/routes.hpp"
#include "protocols/apis/nacos/http/watchers.hpp"
#include "protocols/apis/nacos/naming/check_runner.hpp"
#include "protocols/apis/nacos/naming/explain_route.hpp"
#include "protocols/apis/nacos/naming/probe_routes.hpp"
#include "protocols/apis/nacos/naming/routes.hpp"
#include "protocols/apis/nacos/udp/pusher.hpp"
#include "protocols/base/formats/syntax.hpp"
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

remote::sdk_server_settings sdk_settings_of(const module_context& context) {
  const auto& own = context.settings.of<api_settings>();
  remote::sdk_server_settings sdk(context.sdk_port.server);
  sdk.threads = context.sdk_port.threads;
  sdk.bytes_max = std::min(sdk.bytes_max, context.sdk_port.request_bytes_max);
  sdk.auth = context.auth;
  sdk.authn = context.authenticator;
  sdk.traffic = context.traffic;
  sdk.audit = context.audit;
  sdk.lock_watches = std::make_shared<frontend::watch_group>(context.watches);
  sdk.rules = own.rules_with(context.config_bytes_max);
  sdk.fuzzy_configs = {own.fuzzy_config_patterns_max, own.fuzzy_configs_max};
  sdk.fuzzy_services = {own.fuzzy_service_patterns_max, own.fuzzy_services_max};
  return sdk;
}

std::vector<frontend::sdk_message> sdk_messages() {
  std::vector<frontend::sdk_message> served;
  for (const auto& type : remote::message_types())
    // This port rejects server-to-server messages.
    if (type.from != remote::source::cluster)
      served.push_back({type.name, type.needs, type.point});
  return served;
}

std::string list_sdk_messages() {
  std::string lines;
  for (const auto name : {remote::server_check, remote::connection_setup})
    lines.append("grpc ").append(name).append("\n");
  for (const auto& message : sdk_messages())
    lines.append("grpc ").append(message.name).append("\n");
  return lines;
}

bool is_valid_seed_name(std::string_view checked_names::*kind,
                        std::string_view name, const request_rules& rules) {
  checked_names checked;
  checked.*kind = name;
  return is_utf8(name) && valid_config_name(name)
         && !check_names(checked, rules);
}

std::optional<std::string> seed_error(const frontend::seed_config& config,
                                      const request_rules& rules) {
  if (!is_valid_seed_name(&checked_names::group, config.group, rules)
      || !is_valid_seed_name(&checked_names::data_id, config.data_id, rules))
    return "invalid name; use letters, digits and - _ . : (at most 128 for a "
           "group, 256 for a data ID)";
  if (blank(config.content))
    return "a config cannot be empty";
  if (config.content.size() > config.content_bytes_max)
    return "is larger than config.maxContent ("
           + std::to_string(config.content_bytes_max) + " bytes)";
  if (const auto syntax = common::syntax_named(config.type);
      syntax && rules.check_formats)
    if (const auto fault = common::check_syntax(*syntax, config.content))
      return "is not valid " + std::string(config.type) + ": " + fault->text();
  if (!config.has_options)
    return std::nullopt;
  config_form form;
  form.key = {config.space, config.group, config.data_id};
  form.content = config.content;
  form.type = config.type;
  form.details[model::description_field] = config.description;
  form.app_name = config.app_name;
  form.tags = config.tags;
  if (const auto valid = check_form(form, rules); !valid)
    return valid.error().text;
  return std::nullopt;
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
    auto checks = instance_checks::start(
        jobs, context.watches, api_->switches,
        {own.checks_enabled, own.check_networks, context.disputes});
    MUSTER_TRY(checks);
    checks_ = std::move(*checks);
    context.metrics->add(checks_);
    explain_->nacos = api_;
    explain_->checks = checks_;
    explain_->all_data = frontend::guard_of_all_data(context);
    questions_.emplace(probes_topic, probe_query_handler(checks_));
    questions_.emplace(instance_checks::witness_topic,
                       checks_->witness_requests());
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
    all.push_back(explain_product(explain_));
    return {.main = std::move(all),
            .sdk = sdk_messages(),
            .questions = questions_,
            .list_routes = &list_sdk_messages};
  }

  void describe_access(const frontend::settings_context& /*node*/,
                       const frontend::reachable_endpoint& endpoint,
                       frontend::anonymous_access& access) const override {
    if (const auto data = data_of(endpoint); !data.empty())
      access.subjects = {std::string(data)};
  }

  result<void> on_listening(const module_context& context) override {
    context_ = &context;
    auto& node = context.jobs.node;
    auto opened =
        remote::sdk_server::open(node, node.system(), sdk_settings_of(context));
    MUSTER_TRY(opened);
    sdk_ = std::move(*opened);
    context.metrics->add(sdk_->metrics());
    context.sdk_port.serve_clients(sdk_->streams());
    return {};
  }

  std::string describe_ports() const override {
    const auto& server = context_->sdk_port.server;
    const auto* tls = !server.tls        ? ""
                      : server.plain_too ? " with optional TLS"
                                         : " with TLS";
    return std::string("SDK gRPC") + tls + " on " + server.address + ":"
           + std::to_string(server.port);
  }

  /// Asks all clients with streams to move to members that serve, if there are
  /// any.
  void prepare_stop() override {
    if (!sdk_)
      return;
    const auto connected = context_->sdk_port.clients();
    const auto targets =
        muster::cluster::refuges(*context_->jobs.node.members());
    if (targets.empty() || connected->counts().all == 0)
      return;
    drain_began_ = std::chrono::steady_clock::now();
    connected->shed(0, targets);
  }

  void on_closed(milliseconds grace) override {
    if (drain_began_)
      sdk_->wait_empty(std::chrono::ceil<milliseconds>(
          *drain_began_ + grace - std::chrono::steady_clock::now()));
    if (sdk_) {
      // Half of the time for requests in progress, the rest for what they
      // started.
      sdk_->stop(grace / 2);
      context_->sdk_port.serve_clients(nullptr);
    }
    if (checks_)
      checks_->shut_down();
    if (pushes_)
      pushes_->stop();
    ai_writes_.reset();
  }

  void add_metric_aliases(common::metric_list& metrics) const override {
    add_nacos_names(metrics);
  }

  std::shared_ptr<const frontend::change_source>
  config_changes(const module_context& context) const override {
    return make_change_source(context.settings.of<api_settings>().rules_with(
                                  context.config_bytes_max),
                              api_);
  }

  bool checks_config_types(const module_context& context) const override {
    return context.settings.of<api_settings>().rules.check_formats;
  }

  result<void> check_seed_namespace(const keys::setting_groups& settings,
                                    std::string_view id) const override {
    if (is_valid_seed_name(&checked_names::space, id,
                           settings.of<api_settings>().rules))
      return {};
    return fail(
        errc::invalid_argument,
        "invalid namespace ID; use at most 64 letters, digits, - and _");
  }

  result<void>
  prepare_seed_config(const keys::setting_groups& settings,
                      frontend::seed_config& config) const override {
    if (config.type.empty())
      config.type = type_by_extension(config.data_id);
    if (auto message = seed_error(config, settings.of<api_settings>().rules))
      return fail(errc::invalid_argument, std::move(*message));
    return {};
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
    wanted.datagram_max = to.datagram_max;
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
    topology_->clients = context.sdk_port.clients;
    topology_->lookup = port.member_lookup;
    api_->pushes = pushes_.get();
    api_->watching = std::make_shared<watchers>(topology_);
    api_->switches = std::make_shared<naming_switches>();
    api_->rules = context.settings.of<api_settings>().rules_with(
        context.config_bytes_max);
    api_->retention_days = port.history_days;
    api_->override_kept = context.override_kept;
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
  const std::shared_ptr<explain_dependencies> explain_ =
      std::make_shared<explain_dependencies>();
  common::topic_handlers questions_;
  const module_context* context_ = nullptr; ///< set by `on_listening`
  std::unique_ptr<remote::sdk_server> sdk_;
  /// When the clients were asked to move to other members, if they were.
  std::optional<std::chrono::steady_clock::time_point> drain_began_;
};

} // namespace

std::unique_ptr<frontend::api_module> make_module() {
  return std::make_unique<nacos_module>();
}

} // namespace muster::nacos
