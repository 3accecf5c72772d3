#include <csignal>
#include <memory>
#include <string>
#include <vector>

#include <spdlog/spdlog.h>
#include <unistd.h>

#include "actors/node/front_ends/http_settings.hpp"
#include "actors/node/settings/consul_values.hpp"
#include "actors/node/settings/logging.hpp"
#include "actors/resolver/look_up.hpp"
#include "protocols/common/calls/ask.hpp"
#include "protocols/consul/checks/runner.hpp"
#include "protocols/consul/http/effects.hpp"
#include "protocols/consul/http/routes.hpp"
#include "protocols/outbound/trust_store.hpp"

namespace muster {

namespace {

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

void warn_of_open_apis(const settings& s) {
  const bool denies = s.consul.acl_enabled && s.consul.default_policy == "deny";
  if (s.consul.share_services && denies != switches_of(s).open)
    spdlog::warn(
        "{}, so anonymous callers can read the services of both APIs and add "
        "instances to them. Enable authentication on both, or set "
        "consul.share-services=false",
        denies ? "the Consul API requires tokens but the Nacos API is open"
               : "the Nacos API requires a login but the Consul API is open");
}

class consul_port final : public front_end {
public:
  explicit consul_port(const front_end_parts& parts) : parts_(parts) {
    // Read now, so that the first login does not do it on an I/O thread.
    if (parts_.chosen.consul.acl_enabled)
      outbound::trust_store::of_system();
  }

  result<void> open() override {
    const auto& s = parts_.chosen;
    warn_of_open_apis(s);
    const auto proxies = probing::networks::parse(s.consul.trusted_proxies);
    if (!proxies)
      return std::unexpected(proxies.error());
    product_ = consul::http_product(shared_);
    auto wanted = http_of(parts_);
    wanted.label = "consul";
    wanted.bind = s.consul_address();
    wanted.port = s.consul.port;
    wanted.listens_on_tcp = s.consul.port != 0;
    wanted.socket_path = s.consul.socket_path;
    wanted.socket_mode = values::file_mode(s.consul.socket_mode).value();
    wanted.reads_forms = false;
    http_ = std::make_unique<http::server>(std::move(wanted), parts_.node,
                                           parts_.pool, std::span(&product_, 1),
                                           parts_.metrics);
    if (auto started = http_->start(); !started)
      return started;
    catalog_jobs_ = consul::start_catalog_jobs(parts_.jobs(), shared_);
    return run_checks();
  }

  std::string where() const override {
    const auto& s = parts_.chosen;
    std::string out;
    if (s.consul.port != 0)
      out = s.consul_address() + ":" + std::to_string(s.consul.port);
    if (!s.consul.socket_path.empty())
      out += (out.empty() ? "unix://" : " and unix://") + s.consul.socket_path;
    return "Consul's API on " + out;
  }

  void stop(milliseconds grace) override {
    catalog_jobs_.reset();
    shared_->stops = true;
    shared_->downloads.request_stop();
    if (checks_)
      checks_->stop();
    if (http_)
      http_->stop(grace);
    shared_->workers.join();
  }

private:
  result<void> run_checks() {
    auto& node = parts_.node;
    auto started = consul::checks::start_runner(
        {.jobs = parts_.jobs(),
         .table_snapshot =
             [&node] {
               const bool has_leader =
                   node.facts().standalone
                   || node.group(runtime::meta_partition).leader.value != 0;
               return has_leader && node.state() == api::node_state::serving
                          ? node.catalog()
                          : nullptr;
             },
         .members = [&node] { return node.members(); },
         .propose =
             [&node, &pool = parts_.pool](
                 const std::vector<pb::CatalogChange>& changes) {
               pool.spawn([&node, changes] {
                 return consul::propose_check_results(node, changes);
               });
             },
         .networks = parts_.chosen.consul.check_networks});
    if (!started)
      return std::unexpected(started.error());
    checks_ = std::move(*started);
    return {};
  }

  const front_end_parts parts_;
  const std::shared_ptr<consul::http_parts> shared_ = parts_.consul_http;
  std::shared_ptr<const void> catalog_jobs_;
  common::product product_;
  std::unique_ptr<http::server> http_;
  std::shared_ptr<frontend::check_runner> checks_;
};

} // namespace

std::shared_ptr<consul::v1::api_context>
make_consul_context(const settings& s) {
  if (!s.consul.enabled)
    return nullptr;
  auto out = std::make_shared<consul::v1::api_context>();
  for (const auto& name : {s.cluster.datacenter, s.consul.datacenter})
    if (!name.empty())
      out->datacenter = name;
  out->node_name = s.consul.node_name;
  out->node_id = s.consul.node_id;
  out->node_meta = values::node_meta(s.consul.node_meta).value();
  out->session_ttl_min = s.consul.session_ttl_min;
  out->deregister_after_min = s.consul.deregister_after_min;
  out->check_update_interval = s.consul.check_update_interval;
  out->has_namespaces = !s.consul.namespaces.empty();
  out->has_accounts = switches_of(s).any() || switches_of(s).metrics;
  if (!s.consul.config_prefix.empty())
    out->config_prefix = s.consul.config_prefix
                         + (s.consul.config_prefix.ends_with('/') ? "" : "/");
  out->acl_enabled = s.consul.acl_enabled;
  if (s.consul.default_policy == "deny")
    out->otherwise = consul::acl::default_policy::deny;
  out->key_list_policy = s.consul.key_list_policy;
  out->management_token = s.consul.management_token.text;
  out->recovery_token = s.consul.recovery_token.text;
  out->default_token =
      std::make_shared<const std::string>(s.consul.default_token.text);
  out->dns_token = std::make_shared<const std::string>(s.consul.dns_token.text);
  if (s.consul.share_services)
    out->resolve = &resolve;
  out->reload = [] { ::kill(::getpid(), SIGHUP); };
  return out;
}

std::shared_ptr<const consul::v1::api_context>
consul_with_acls(const front_end_parts& parts) {
  if (!parts.chosen.consul.acl_enabled)
    return nullptr;
  if (parts.consul)
    return parts.consul;
  auto as_if_open = parts.chosen;
  as_if_open.consul.enabled = true;
  return make_consul_context(as_if_open);
}

std::shared_ptr<consul::http_parts>
make_consul_parts(const front_end_parts& parts) {
  if (!parts.consul)
    return nullptr;
  auto out = std::make_shared<consul::http_parts>();
  out->api_context = parts.consul;
  out->requires_token = parts.chosen.security.is_strict();
  // What is wrong with them is told when the port is opened.
  if (auto proxies =
          probing::networks::parse(parts.chosen.consul.trusted_proxies))
    out->proxies = std::move(*proxies);
  out->listen_to_log = &logging::listen;
  return out;
}

std::unique_ptr<front_end> make_consul_port(const front_end_parts& parts) {
  return parts.consul ? std::make_unique<consul_port>(parts) : nullptr;
}

} // namespace muster
