#include "protocols/apis/consul/module.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <spdlog/spdlog.h>

#include "actors/api/node.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/cluster/members.hpp"
#include "actors/support/resolver/look_up.hpp"
#include "protocols/apis/consul/agents/module.hpp"
#include "protocols/apis/consul/checks/heartbeat_channel.hpp"
#include "protocols/apis/consul/checks/runner.hpp"
#include "protocols/apis/consul/dns/registered.hpp"
#include "protocols/apis/consul/dns/servers.hpp"
#include "protocols/apis/consul/dns/zone.hpp"
#include "protocols/apis/consul/dns_token_monitor.hpp"
#include "protocols/apis/consul/http/api_owner.hpp"
#include "protocols/apis/consul/http/effects.hpp"
#include "protocols/apis/consul/http/forwarding.hpp"
#include "protocols/apis/consul/http/routes.hpp"
#include "protocols/apis/consul/v1/acl/resolution.hpp"
#include "protocols/apis/consul/v1/cluster/host_agents.hpp"
#include "protocols/apis/consul/v1/endpoints.hpp"
#include "protocols/apis/consul/v1/keys/kv.hpp"
#include "protocols/apis/consul/v1/services/dns_catalog.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/frontend/module/api_module.hpp"
#include "protocols/frontend/module/dns_zones.hpp"
#include "protocols/frontend/watch/watcher.hpp"
#include "protocols/outbound/probing/networks.hpp"
#include "protocols/outbound/trust_store.hpp"

namespace muster::consul {

namespace {

/// For a node that has `agents.enabled=false`.
void warn_of_unserved_agents(const api::node& node,
                             std::vector<common::warning>& to) {
  const auto stored = node.catalog();
  if (!stored)
    return;
  bool has_live_host = false;
  v1::visit_agents(*stored, [&](const auto&, const auto* host, const auto&) {
    has_live_host = has_live_host || (host && v1::is_host_alive(*host));
  });
  if (!has_live_host)
    return;
  const auto& facts = node.facts();
  to.push_back(
      {"agents_not_enabled",
       "the cluster has hosts with agents, but "
           + cluster::address_text(facts.advertised_ip, facts.http_port)
           + " has agents.enabled=false. Agents cannot move to it, "
             "and no dead host is noticed while it leads. Restart it "
             "with agents.enabled=true"});
}

using frontend::module_context;

/// A registration waits for it.
constexpr milliseconds look_up_wait{1'000};

/// IPv4 first: some clients of Nacos keep no others.
result<std::string> resolve(const std::string& name) {
  result<std::string> out =
      fail(errc::not_found, name + " does not resolve to an IP address");
  // No machine has these (RFC 6761), or this very cluster would be asked.
  for (const auto* ending : {".invalid", ".example", ".example.com",
                             ".example.net", ".example.org", ".consul"})
    if (name.ends_with(ending) || name.ends_with(std::string(ending) + '.'))
      return out;
  for (const auto& each : look_up(name, look_up_wait).value_or(ip_addresses{}))
    if (!probing::is_loopback(each) && (!out || out->contains(':')))
      out = each;
  return out;
}

std::shared_ptr<v1::api_context> make_context(const module_context& node) {
  const auto& own = node.settings.of<api_settings>();
  auto out = std::make_shared<v1::api_context>();
  for (const auto& name : {node.datacenter, own.datacenter})
    if (!name.empty())
      out->datacenter = name;
  out->others = [all = node.datacenters] { return all->linked.load(); };
  out->node_name = own.node_name;
  out->node_id = own.node_id;
  out->node_meta = declared::parse_node_meta(own.node_meta).value();
  out->session_ttl_min = own.session_ttl_min;
  out->deregister_after_min = own.deregister_after_min;
  out->check_update_interval = own.check_update_interval;
  out->has_shared_agent = own.has_shared_agent;
  out->has_namespaces = !own.namespaces.empty();
  out->has_accounts = node.auth.any() || node.auth.metrics;
  if (!own.config_prefix.empty())
    out->config_prefix =
        own.config_prefix + (own.config_prefix.ends_with('/') ? "" : "/");
  out->acl_enabled = own.acl_enabled;
  if (own.default_policy == "deny")
    out->otherwise = acl::default_policy::deny;
  out->key_list_policy = own.key_list_policy;
  out->management_token = own.management_token.text;
  out->recovery_token = own.recovery_token.text;
  out->default_token =
      std::make_shared<const std::string>(own.default_token.text);
  out->dns_token = std::make_shared<const std::string>(own.dns_token.text);
  if (own.share_services)
    out->resolve = &resolve;
  out->reload = node.process.reload_settings;
  return out;
}

dns_settings zone_settings(const api_settings& own) {
  return {.domain = own.domain,
          .other_domain = own.other_domain,
          .services = service_ttl_rules::parse(own.service_ttl)
                          .value_or(service_ttl_rules{}),
          .node_ttl = own.node_ttl,
          .negative_ttl = own.negative_ttl,
          .only_passing = own.only_passing,
          .small_responses_max = own.small_responses_max,
          .addresses_max = own.addresses_max,
          .sets_tc_flag = own.sets_truncated};
}

result<std::shared_ptr<frontend::check_runner>>
start_checks(const module_context& context,
             std::shared_ptr<checks::heartbeat_channel> heartbeats) {
  const auto& jobs = context.jobs;
  auto& node = jobs.node;
  return checks::start_runner(
      {.jobs = jobs,
       .table_snapshot =
           [&node] {
             const bool has_leader =
                 node.facts().standalone
                 || node.group(partition_id{0}).leader.value != 0;
             return has_leader && node.state() == api::node_state::serving
                        ? node.catalog()
                        : nullptr;
           },
       .members = [&node] { return node.members(); },
       .propose =
           [jobs](const std::vector<pb::CatalogChange>& changes,
                  checks::leadership led) {
             jobs.pool.spawn([jobs, changes, led] {
               return propose_check_results(jobs, changes, led);
             });
           },
       .networks = context.settings.of<api_settings>().check_networks,
       .heartbeats = std::move(heartbeats),
       .catch_up = [&node] { return catch_up_for_heartbeats(node); },
       .send_heartbeats =
           [&node](node_id to, std::string serialized) {
             return send_heartbeats(node, to, std::move(serialized));
           },
       .disputes = context.disputes});
}

/// The check runner starts after the handlers have been registered.
using late_handler = atomic_ptr<std::shared_ptr<const api::question_handler>>;

api::question_handler forward_to(std::shared_ptr<const late_handler> handler) {
  return [handler = std::move(handler)](
             std::string question,
             std::function<void(result<std::string>)> respond) {
    if (const auto current = handler->load())
      (*current)(std::move(question), std::move(respond));
    else
      respond(fail(errc::unavailable, "health checks are not running"));
  };
}

api::question_handler
heartbeat_handler(std::shared_ptr<checks::heartbeat_channel> channel) {
  return [channel = std::move(channel)](
             const std::string& question,
             const std::function<void(result<std::string>)>& respond) {
    pb::CatalogBatch heartbeats;
    if (heartbeats.ParseFromString(question))
      channel->submit({std::move(heartbeats), true, respond});
    else
      respond(fail(errc::invalid_argument, "cannot parse the heartbeats"));
  };
}

/// What Consul requires for saving a snapshot. The default token does not
/// count, because it is meant for callers of Consul's port.
bool manages_acls(const api::node& node, const v1::api_context& at,
                  std::string_view token) {
  if (token.empty() || !node.catalog())
    return false;
  const common::params none;
  v1::call c{at, none};
  refresh(c, node);
  try {
    c.who = v1::resolve_token(c, token);
  } catch (const v1::refused&) {
    return false;
  }
  return c.may(access::action::write, acl::kind::acl);
}

/// Path prefixes, and the permission that a user of the console needs in
/// addition to an ACL token. Empty: a login is enough.
constexpr std::pair<std::string_view, std::string_view> console_paths[] = {
    {"/v1/internal/acl/authorize", ""},
    {"/v1/kv/", "consul/kv"},
    {"/v1/session/", "consul/sessions"},
    {"/v1/health/", "consul/health"},
    {"/v1/acl/token", "consul/acl"},
    {"/v1/acl/polic", "consul/acl"},
    {"/v1/acl/role", "consul/acl"},
    {"/v1/catalog/nodes", "consul/health"},
    {"/v1/internal/ui/node", "consul/health"},
    {"/v1/internal/ui/services", "consul/health"},
    {"/v1/catalog/deregister", "consul/catalog"}};

std::optional<common::permission> console_permission(const common::route& row) {
  using common::action;
  using common::permission;
  using common::resource;
  using common::scope;
  const auto what =
      row.verb == http::method::get ? action::read : action::write;
  for (const auto& [prefix, name] : console_paths)
    if (row.pattern.starts_with(prefix))
      return name.empty()
                 ? permission{scope::console, action::read, resource::identity}
                 : permission{scope::console, what, resource::fixed, name};
  return std::nullopt;
}

/// Not offered if only its address keeps callers away from Consul's port.
bool may_offer_in_console(const frontend::settings_context& node) {
  const auto& own = node.settings.of<api_settings>();
  return own.listens_on(node.server_address) || node.has_accounts
         || own.denies();
}

std::string data_of(const v1::endpoint& endpoint) {
  if (endpoint.is(v1::of_cluster))
    return "cluster members";
  if (endpoint.pattern.contains("/health/")
      || endpoint.pattern.contains("/check"))
    return "health checks";
  switch (endpoint.needs.of) {
  case v1::kind::key:
    return "keys";
  case v1::kind::session:
    return "sessions";
  case v1::kind::service:
  case v1::kind::node:
    return "services";
  case v1::kind::event:
    return "events";
  case v1::kind::query:
    return "prepared queries";
  case v1::kind::intention:
    return "intentions";
  case v1::kind::acl:
    return "snapshots";
  default:
    return "server operations";
  }
}

/// Applies the checks of `v1::dispatch` to a caller without a token.
frontend::anonymous_access
access_without_token(const frontend::settings_context& node,
                     const v1::endpoint& endpoint) {
  const auto& own = node.settings.of<api_settings>();
  if (node.is_strict || (endpoint.is(v1::of_acls) && !own.acl_enabled))
    return {};
  if (endpoint.pattern == "/v1/acl/bootstrap"
      && own.management_token.text.empty())
    return {{"the first management token (until it exists)"}, true};
  if (endpoint.needs.what == v1::action::none)
    return {{"server status"}};
  // Saving a snapshot is a read that needs the permission to write.
  frontend::anonymous_access out{
      {}, endpoint.needs.what == v1::action::write && endpoint.method != "GET"};
  const bool has_accounts = node.has_accounts || node.metrics_need_login;
  // A default policy of allow does not include the permissions for ACLs.
  out.is_open = !own.denies() && !(endpoint.is(v1::of_cluster) && has_accounts)
                && !(own.acl_enabled && endpoint.needs.of == v1::kind::acl);
  if (out.is_open)
    out.subjects.push_back(data_of(endpoint));
  if (out.is_open && endpoint.pattern.starts_with("/v1/kv/")
      && !own.config_prefix.empty() && (own.acl_enabled || !has_accounts))
    out.subjects.emplace_back("configs");
  if (own.acl_enabled)
    out.subjects.emplace_back(own.default_token.text.empty()
                                  ? "what the anonymous token allows"
                                  : "what the default token allows");
  return out;
}

class consul_module final : public frontend::api_module, public api_owner {
public:
  std::shared_ptr<const http_dependencies> api_dependencies() const override {
    return parts_;
  }

  result<void> start(const module_context& context) override {
    const auto& own = context.settings.of<api_settings>();
    parts_ = std::make_shared<http_dependencies>();
    parts_->api_context = shared_context(context);
    parts_->requires_token = context.is_strict;
    parts_->checks_config_types =
        std::ranges::any_of(context.all_modules, [&context](const auto* api) {
          return api->checks_config_types(context);
        });
    parts_->listen_to_log = context.process.listen_to_log;
    parts_->heartbeats = std::make_shared<checks::heartbeat_channel>();
    questions_.emplace(heartbeat_topic, heartbeat_handler(parts_->heartbeats));
    questions_.emplace(checks::witness_topic, forward_to(witness_));
    context.metrics->add_value(
        "muster_consul_unlogged_heartbeats_total",
        "TTL heartbeats to this node that needed no write", "counter",
        [channel = parts_->heartbeats] {
          return static_cast<double>(channel->confirmed_count.load());
        });
    if (!context.settings.of<agents::api_settings>().enabled)
      context.metrics->add_warnings(
          [&node = context.jobs.node,
           running = std::weak_ptr(parts_)](auto& to) {
            if (!running.expired())
              warn_of_unserved_agents(node, to);
          });
    auto proxies = probing::networks::parse(own.trusted_proxies);
    MUSTER_TRY(proxies);
    parts_->proxies = std::move(*proxies);
    auto allowed = probing::networks::parse(own.check_networks);
    MUSTER_TRY(allowed);
    parts_->redirect_networks = std::move(*allowed);
    MUSTER_TRY(join_datacenters(context));
    // Read now, so that the first login does not do it on an I/O thread.
    if (own.acl_enabled)
      outbound::trust_store::of_system();
    if (own.share_services && own.denies() != context.auth.open)
      spdlog::warn(
          "{}, so anonymous callers can read the services of both APIs and add "
          "instances to them. Enable authentication on both, or set "
          "consul.share-services=false",
          own.denies()
              ? "the Consul API requires tokens but the Nacos API is open"
              : "the Nacos API requires a login but the Consul API is open");
    return {};
  }

  frontend::catalog_access
  access_to_catalog(const frontend::module_context& context) const override {
    const auto& own = context.settings.of<api_settings>();
    return {.is_separate = !own.share_services, .is_open = !own.denies()};
  }

  frontend::api_tables tables() const override {
    return {.http = {parts_ ? http_product(parts_) : listed_product()},
            .questions = questions_,
            .secret_paths = paths_with_secrets,
            .list_routes = &list_routes};
  }

  void on_http_port(const module_context& context,
                    const http::local_client& port) override {
    if (parts_->datacenters)
      context.datacenters->serve = forwarded_requests_to(port);
  }

  result<void> on_listening(const module_context& context) override {
    catalog_jobs_ = start_catalog_jobs(context.jobs, parts_);
    auto started = start_checks(context, parts_->heartbeats);
    MUSTER_TRY(started);
    checks_ = std::move(*started);
    witness_->store(std::make_shared<const api::question_handler>(
        checks_->witness_handler()));
    return {};
  }

  void stop() override {
    catalog_jobs_.reset();
    parts_->stops = true;
    parts_->heartbeats->close();
    witness_->store(nullptr);
    if (parts_->watchers)
      parts_->watchers->stop();
    parts_->downloads.request_stop();
    if (checks_)
      checks_->stop();
  }

  void on_closed(milliseconds /*grace*/) override { parts_->workers.join(); }

  std::vector<common::product> main_port_routes() const override {
    return {http_product(parts_, port_kind::main)};
  }

  frontend::console_filter
  console_permissions(const frontend::settings_context& node) const override {
    return may_offer_in_console(node) ? &console_permission : nullptr;
  }

  void describe_access(const frontend::settings_context& node,
                       const frontend::reachable_endpoint& endpoint,
                       frontend::anonymous_access& access) const override {
    for (const auto& each : v1::endpoints())
      if (each.pattern == endpoint.pattern
          && each.method == to_string(endpoint.verb))
        access = access_without_token(node, each);
  }

  std::optional<frontend::console_api>
  console_routes(const module_context& context) const override {
    const auto& own = context.settings.of<api_settings>();
    if (!may_offer_in_console(frontend::settings_context_of(context)))
      return std::nullopt;
    return frontend::console_api{{http_product(parts_)},

                                 own.http.port,
                                 own.acl_enabled,
                                 v1::serves_configs(*context_)
                                     ? context_->config_prefix
                                     : std::string()};
  }

  frontend::backup_check guard_backups(const module_context& context) override {
    if (!context.settings.of<api_settings>().acl_enabled)
      return {};
    return [&node = context.jobs.node, at = shared_context(context)](
               const http::request& request) -> result<void> {
      if (manages_acls(node, *at, request.header("X-Consul-Token")))
        return {};
      return fail(errc::permission_denied,
                  "Consul ACLs are enabled: a backup needs a token with "
                  "acl:write, which musterctl takes from CONSUL_HTTP_TOKEN");
    };
  }

  result<void> add_dns_zone(const module_context& context,
                            frontend::dns_zones& to) override {
    auto zone = make_zone(context, to);
    MUSTER_TRY(zone);
    // First, so that reverse lookups return the names that Consul would.
    to.all.insert(to.all.begin(), std::move(*zone));
    if (context.settings.of<api_settings>().acl_enabled)
      *to.shows_catalog_metadata =
          [&node = context.jobs.node,
           at = shared_context(context)](const service_key& service) {
            const common::params none;
            v1::call c{*at, none};
            refresh(c, node);
            return v1::dns_may_read(
                c, muster::catalog::name_in_catalog(service.view()));
          };
    return {};
  }

private:
  result<void> join_datacenters(const module_context& context) {
    if (std::ranges::count(context.enabled_modules, "federation") == 0)
      return {};
    if (!context.datacenter.empty()
        && context_->datacenter != context.datacenter)
      return fail(errc::failed_precondition,
                  "with federation.enabled, consul.datacenter must be empty or "
                  "equal to datacenter");
    parts_->datacenters = context.datacenters;
    parts_->watchers = std::make_shared<frontend::watch_group>(context.watches);
    return {};
  }

  /// Also for a disabled module, which still resolves the cluster's tokens.
  std::shared_ptr<const v1::api_context>
  shared_context(const module_context& context) {
    if (!context_)
      context_ = make_context(context);
    return context_;
  }

  result<std::shared_ptr<const dns::zone>>
  make_zone(const module_context& context, const frontend::dns_zones& zones) {
    const auto& own = context.settings.of<api_settings>();
    auto& node = context.jobs.node;
    auto wanted = zone_settings(own);
    wanted.near_zone = zones.near_zone;
    if (own.enabled) {
      wanted.datacenter = context_->datacenter;
      const auto whole = v1::make_dns_catalog(
          context_, [&node](v1::call& c) { refresh(c, node); });
      std::vector<std::shared_ptr<const catalog>> catalogs{whole};
      if (own.acl_enabled) {
        const auto monitor =
            std::make_shared<dns_token_monitor>(node, context_, whole);
        context.metrics->add_warnings(
            [weak = std::weak_ptr<const dns_token_monitor>(monitor)](auto& to) {
              if (const auto alive = weak.lock())
                alive->add_warnings(to);
            });
        catalogs.push_back(monitor);
      }
      return make_dns_zone(
          std::move(catalogs), [whole] { return whole->all(); }, wanted);
    }
    if (!context.datacenter.empty())
      wanted.datacenter = context.datacenter;
    const auto members = make_member_nodes([&node] { return node.members(); });
    return make_dns_zone(
        {members, make_registered_services(zones.services)},
        [members] { return members->all(); }, wanted);
  }

  std::shared_ptr<const v1::api_context> context_;
  std::shared_ptr<http_dependencies> parts_; ///< null before `start`
  common::topic_handlers questions_;
  std::shared_ptr<const void> catalog_jobs_;
  std::shared_ptr<frontend::check_runner> checks_;
  const std::shared_ptr<late_handler> witness_ =
      std::make_shared<late_handler>();
};

} // namespace

std::unique_ptr<frontend::api_module> make_module() {
  return std::make_unique<consul_module>();
}

} // namespace muster::consul
