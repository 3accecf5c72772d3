#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/database_url.hpp"
#include "actors/node/accounts.hpp"
#include "actors/node/front_ends/backup_parts.hpp"
#include "actors/node/front_ends/console_parts.hpp"
#include "actors/node/front_ends/front_end.hpp"
#include "actors/node/front_ends/http_settings.hpp"
#include "actors/node/front_ends/nacos_rules.hpp"
#include "actors/node/front_ends/shared_ports.hpp"
#include "actors/node/front_ends/side_port.hpp"
#include "actors/node/interfaces.hpp"
#include "actors/node/security/strict_routes.hpp"
#include "actors/node/settings/modules.hpp"
#include "protocols/common/calls/questions.hpp"
#include "protocols/common/limits/send_budget.hpp"
#include "protocols/console/routes.hpp"
#include "protocols/console/session.hpp"
#include "protocols/consul/http/routes.hpp"
#include "protocols/muster/health.hpp"
#include "protocols/muster/import.hpp"
#include "protocols/muster/lock_jobs.hpp"
#include "protocols/muster/routes.hpp"
#include "protocols/muster/status.hpp"
#include "protocols/nacos/ai/http/routes.hpp"
#include "protocols/nacos/ai/pending_writes.hpp"
#include "protocols/nacos/clients/routes.hpp"
#include "protocols/nacos/clients/survey.hpp"
#include "protocols/nacos/core/routes.hpp"
#include "protocols/nacos/http/audit.hpp"
#include "protocols/nacos/http/configs/routes.hpp"
#include "protocols/nacos/http/oauth.hpp"
#include "protocols/nacos/http/parts.hpp"
#include "protocols/nacos/http/prometheus.hpp"
#include "protocols/nacos/http/routes.hpp"
#include "protocols/nacos/http/topology.hpp"
#include "protocols/nacos/http/transfer/routes.hpp"
#include "protocols/nacos/http/watchers.hpp"
#include "protocols/nacos/naming/check_runner.hpp"
#include "protocols/nacos/naming/probe_routes.hpp"
#include "protocols/nacos/naming/routes.hpp"
#include "protocols/nacos/udp/pusher.hpp"
#include "protocols/transport/http/server.hpp"

namespace muster {

namespace {

std::shared_ptr<const nacos::topology_parts>
topology_of(const front_end_parts& from) {
  const auto& node = from.node;
  auto parts = std::make_shared<nacos::topology_parts>();
  parts->balancer = [&node] { return node.balancer(); };
  parts->clients = [&node] { return node.clients(); };
  parts->lookup = from.chosen.cluster.lookup;
  return parts;
}

/// What the main port's handlers use. All are null when routes are only listed.
struct main_port_dependencies {
  const front_end_parts* process = nullptr; ///< outlives the routes
  std::shared_ptr<nacos::http_parts> api = {};
  std::shared_ptr<const nacos::topology_parts> topology = {};
  std::shared_ptr<const nacos::audit_parts> audit_log = {};
  std::shared_ptr<const nacos::oauth_parts> oauth = {};
  std::shared_ptr<nacos::instance_checks> probes = {};
  std::shared_ptr<const admin::backup_parts> backup = {};
  std::shared_ptr<console::signpost_parts> console_address = {};
};

main_port_dependencies
dependencies_of(const front_end_parts& from, nacos::udp::pusher& pushes,
                std::shared_ptr<nacos::naming_switches> switches,
                const std::shared_ptr<nacos::instance_checks>& probes,
                std::shared_ptr<const admin::backup_parts> backup) {
  const auto& s = from.chosen;
  auto parts = std::make_shared<nacos::http_parts>();
  parts->pushes = &pushes;
  parts->watching = std::make_shared<nacos::watchers>(topology_of(from));
  parts->switches = std::move(switches);
  parts->rules = rules_of(s);
  parts->retention_days = s.config.retention_days;
  parts->console_ui_enabled = s.console.has_page;
  if (const auto url = parse_database_url(s.database.url.text);
      url && url->kind == database_url::product::postgres)
    parts->datasource_platform = "postgresql";
  parts->authn = from.authn;
  parts->asks_who = switches_of(s).any();
  parts->log_in_by = s.auth.system_type;
  auto audit = std::make_shared<nacos::audit_parts>();
  audit->log = from.audit;
  auto oauth = std::make_shared<nacos::oauth_parts>();
  oauth->oidc = from.oidc;
  oauth->authn = from.authn;
  oauth->enter_console = [path = s.console.context_path](
                             const http::request& asked, std::string_view token,
                             std::chrono::seconds lasts) {
    return console::enter(asked, path, token, lasts);
  };
  from.node.serve_questions(
      std::make_shared<api::question_handler>(common::by_topic(
          {{std::string(admin::status_topic),
            admin::status_teller(from.node, from.pool, from.metrics)},
           {std::string(nacos::probes_topic), nacos::tells_of_probes(probes)}},
          nacos::clients::surveyed(from.node, from.pool, parts))));
  auto console_address = std::make_shared<console::signpost_parts>();
  console_address->context_path = s.console.context_path;
  return {.process = &from,
          .api = std::move(parts),
          .topology = topology_of(from),
          .audit_log = std::move(audit),
          .oauth = std::move(oauth),
          .probes = probes,
          .backup = std::move(backup),
          .console_address = std::move(console_address)};
}

/// The one list of the main port's routes, for both serving and listing.
std::vector<common::product>
main_port_products(const settings& s, const main_port_dependencies& with) {
  const auto& path = s.server.context_path;
  std::vector<common::product> all{
      nacos::http_product(with.api, path),
      nacos::clients::listeners_product(with.api, path),
      nacos::clients::naming_product(with.api, path),
      nacos::transfer::product(with.api, path),
      nacos::topology_product(with.topology, path),
      nacos::configs::admin_product(with.api, path),
      nacos::naming_admin_product(with.api, path),
      nacos::audit_product(with.audit_log, path),
      nacos::oauth_product(with.oauth, path),
      nacos::ai_product(with.api, path),
      nacos::mcp_registry_product(),
      admin::import_product(),
      admin::http_product(),
      admin::backup_product(with.backup),
      nacos::prometheus_product(path, s.metrics.service_discovery)};
  nacos::add_core(all, with.api, path);
  all.push_back(nacos::probes_product(with.api, with.probes, path));
  const auto* from = with.process;
  admin::add_health(all, from != nullptr ? &from->pool : nullptr, path);
  all.push_back(
      admin::status_product([from] { return from->node.balancer(); }));
  all.push_back(admin::exposure_product(
      from != nullptr ? from->exposure : std::function<std::string()>()));
  all.push_back(console::signpost_product(with.console_address));
  return all;
}

class main_port final : public front_end {
public:
  explicit main_port(const front_end_parts& parts) : parts_(parts) {}

  result<void> open() override {
    const auto& s = parts_.chosen;
    auto pushes = nacos::udp::pusher::open(parts_.node, parts_.pool,
                                           {.bind = s.server.address});
    if (!pushes)
      return std::unexpected(pushes.error());
    pushes_ = std::move(*pushes);
    locks_ = admin::start_lock_jobs(parts_.jobs(), *parts_.metrics);
    parts_.metrics->add(pushes_->metrics());
    ai_writes_ = nacos::ai::start_pending_writes(parts_.jobs());
    const auto switches = std::make_shared<nacos::naming_switches>();
    auto checks = nacos::instance_checks::start(
        parts_.jobs(), parts_.node.watches(), switches,
        {s.naming.checks_enabled, s.naming.check_networks});
    if (!checks)
      return std::unexpected(checks.error());
    checks_ = std::move(*checks);
    parts_.metrics->add(checks_);
    const auto dependencies =
        dependencies_of(parts_, *pushes_, switches, checks_, backup_);
    products_ = main_port_products(s, dependencies);
    if (s.security.is_strict())
      strict_routes_.apply(products_);
    http_ = std::make_unique<http::server>(
        with_other_apis(), parts_.node, parts_.pool, products_, parts_.metrics);
    if (auto started = http_->start(); !started)
      return started;
    if (s.console.has_page) {
      console_.open(parts_, products_, console_page(parts_, products_));
      dependencies.console_address->port = console_.port();
    } else {
      console_.open(parts_, products_);
    }
    mcp_registry_.open(parts_, products_);
    return {};
  }

  std::string where() const override {
    const auto& s = parts_.chosen;
    const auto* how = !s.tls.is_on()    ? "HTTP"
                      : s.tls.plain_too ? "HTTP and HTTPS"
                                        : "HTTPS";
    return std::string(how) + " on " + s.server.address + ":"
           + std::to_string(s.server.port) + s.server.context_path
           + console_.where() + mcp_registry_.where();
  }

  void stop(milliseconds grace) override {
    parts_.node.serve_questions(nullptr);
    console_.stop(grace / 8);
    mcp_registry_.stop(grace / 8);
    if (http_)
      http_->stop(grace);
    backup_->worker.stop();
    locks_.reset();
    if (checks_)
      checks_->shut_down();
    if (pushes_)
      pushes_->stop();
    ai_writes_.reset();
  }

private:
  /// Batata's clients expect Consul and Apollo on this port. They stay out of
  /// `products_`, from which the side ports take their routes.
  http::server_settings with_other_apis() {
    const auto& s = parts_.chosen;
    auto out = http_of(parts_);
    if (s.consul_on_main_port()) {
      // Consul's handlers enforce strict mode themselves.
      consul_ =
          consul::http_product(parts_.consul_http, consul::port_kind::main);
      out.mounted.emplace_back(&consul_, 1);
    }
    for (const auto& each : parts_.modules) {
      if (!is_on_main_port(*each.spec, s))
        continue;
      auto& routes = modules_.emplace_back(each.api->main_port_routes());
      if (s.security.is_strict())
        strict_routes_.apply(routes);
      out.mounted.emplace_back(routes);
    }
    return out;
  }

  const front_end_parts parts_;
  const std::shared_ptr<const admin::backup_parts> backup_ =
      backup_parts_of(parts_);
  std::shared_ptr<const void> locks_;
  std::unique_ptr<nacos::udp::pusher> pushes_;
  std::shared_ptr<nacos::instance_checks> checks_;
  std::unique_ptr<frontend::job> ai_writes_;
  strict_routes strict_routes_;
  std::vector<common::product> products_;
  common::product consul_;
  std::vector<std::vector<common::product>> modules_;
  std::unique_ptr<http::server> http_;
  side_port console_{side_port::for_console(parts_.chosen)};
  side_port mcp_registry_{side_port::for_mcp_registry(parts_.chosen)};
};

} // namespace

std::vector<common::product> main_port_tables() {
  settings with_all_routes;
  with_all_routes.metrics.service_discovery = true;
  return main_port_products(with_all_routes, {});
}

std::shared_ptr<common::send_budget>
make_send_budget(const front_end_parts& parts) {
  auto budget =
      std::make_shared<common::send_budget>(parts.chosen.memory.unsent_bytes);
  parts.metrics->add_value(
      "muster_unsent_response_bytes",
      "Memory of responses that wait for their clients, on all ports", "gauge",
      [budget] { return static_cast<double>(budget->in_use()); });
  parts.metrics->add_value(
      "muster_unsent_response_evictions_total",
      "Connections and streams ended because of limits.unsent-responses",
      "counter", [budget] { return static_cast<double>(budget->evictions()); });
  return budget;
}

std::unique_ptr<front_end> make_main_port(const front_end_parts& parts) {
  return std::make_unique<main_port>(parts);
}

} // namespace muster
