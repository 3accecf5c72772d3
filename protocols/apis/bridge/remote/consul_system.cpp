// The services and keys of a remote Consul.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/join.hpp"
#include "actors/core/base/percent.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/catalog/names.hpp"
#include "protocols/apis/bridge/remote/adapters.hpp"
#include "protocols/apis/bridge/rules/catalog_form.hpp"
#include "protocols/apis/bridge/rules/consul_format.hpp"
#include "protocols/base/async/run_all.hpp"

namespace muster::bridge {

namespace {
namespace consul_remote {

using common::json_value;

constexpr milliseconds listing_lifetime{60'000};

remote_request get(std::string path) {
  return {.path = std::move(path)};
}

/// A short wait limits the time for which a cut link goes unnoticed.
remote_request blocking(std::string path, const std::string& index) {
  return {.path = std::move(path),
          .query = {{"index", index.empty() ? "0" : index}, {"wait", "10s"}},
          .timeout = milliseconds{15'000},
          .blocks = true};
}

remote_request for_key(std::string_view key) {
  return get("/v1/kv/" + join(split(key, '/'), "/", percent_encode));
}

std::unexpected<error> filtered() {
  return fail(errc::permission_denied,
              "Consul hides data from the bridge's token, which needs access "
              "to all services and nodes, and to the keys");
}

class adapter final : public remote_system, private remote_registry {
public:
  explicit adapter(adapter_dependencies dependencies)
      : with_(std::move(dependencies)) {}

  async<std::string> check() override;
  async<server_report>
  describe_server(std::vector<std::string> spaces) override;
  http_endpoint& endpoint() override { return *with_.endpoint; }
  async<std::vector<std::string>> list_scopes() override {
    co_return std::vector<std::string>(1);
  }
  remote_registry* registry() override { return this; }

  async<entry_listing> list(std::string scope) override;
  async<optional_value> read(std::string scope, std::string key) override;
  async<void> write(std::string scope, std::string key, optional_value value,
                    optional_value expected) override;

private:
  struct cached_listing {
    entry_listing keys;
    std::string index;
    steady_time valid_until;
  };

  async<service_listing> read_all(std::string space) override;
  async<instance_list> read(service_key key) override;
  async<void> watch_services(std::vector<std::string> spaces,
                             change_listener& listener) override;
  async<void> watch_instances(change_listener& listener) override;
  registry_traits traits() const override { return {.lists_duplicates = true}; }
  async<void> put(copy_write write) override;
  async<void> remove(copy_write write) override;
  async<void> clean_up() override;

  /// Fails for a filtered list, and for any status but 200 and Consul's 404.
  async<outbound::response> send(remote_request request);
  async<void> fetch(std::string path, const json_reader& parse);
  async<void> change_catalog(std::string action, std::string body);
  async<std::string> check_visibility();
  async<void> read_nodes();
  async<void> remove_unused_nodes(const service_listing& listing);

  adapter_dependencies with_;
  consul_format::node_map nodes_;
  /// Own nodes that had no copy in the last scan, and have had no write since.
  std::set<std::string> unused_nodes_;
  /// Only the adapter of the bridge's jobs watches. The others write nothing.
  bool is_watching_ = false;
  std::string services_index_, health_index_;
  consul_format::health_digests health_;
  std::map<std::string, cached_listing> listings_;
};

async<outbound::response> adapter::send(remote_request request) {
  if (const auto& token = with_.bridge.connection().secret(); !token.empty())
    request.headers.emplace_back("X-Consul-Token", token);
  // A restarted Consul otherwise serves past states while it replays its log.
  if (request.method == "GET")
    request.query.emplace_back("consistent", "true");
  auto response = co_await with_.endpoint->send(request);
  MUSTER_CO_TRY(response);
  if (response->header("X-Consul-Results-Filtered-By-ACLs") == "true")
    co_return filtered();
  if (response->status != 404 || response->header("X-Consul-Index").empty())
    MUSTER_CO_TRY(check_status(request, *response));
  co_return response;
}

async<void> adapter::fetch(std::string path, const json_reader& parse) {
  const auto request = get(std::move(path));
  const auto response = co_await send(request);
  MUSTER_CO_TRY(response);
  co_return co_await read_json(response->body, parse);
}

async<void> adapter::change_catalog(std::string action, std::string body) {
  auto request = get("/v1/catalog/" + action);
  request.method = "PUT";
  request.body = std::move(body);
  MUSTER_CO_TRY(co_await send(request));
  co_return result<void>();
}

async<void> adapter::read_nodes() {
  consul_format::node_map nodes;
  const json_reader parse = [&](const json_value& response) {
    return consul_format::read_nodes(response, with_.bridge.id(), nodes);
  };
  MUSTER_CO_TRY(co_await fetch("/v1/catalog/nodes", parse));
  nodes_ = std::move(nodes);
  co_return result<void>();
}

/// A copy keeps its node's name, unless Consul has such a node: its agent would
/// remove the copy.
async<void> adapter::put(copy_write write) {
  auto wanted = catalog_form::registration_of(
      catalog::name_in_catalog(write.service.view()), write.copy);
  auto& host = *wanted.mutable_host();
  auto known = nodes_.find(ascii::lower(host.name()));
  if (known != nodes_.end() && !known->second.is_own) {
    host.set_name(consul_format::own_node_name(with_.bridge.id()) + '-'
                  + host.name());
    known = nodes_.find(ascii::lower(host.name()));
  }
  // An agent may have joined with this name since the last scan.
  wanted.set_keeps_host(known == nodes_.end()
                        || known->second.address == host.address());
  unused_nodes_.erase(ascii::lower(host.name()));
  return change_catalog("register", consul_format::registration(
                                        wanted, write.copy, with_.bridge.id()));
}

async<void> adapter::remove(copy_write write) {
  const auto listed = catalog_form::registration_of(
      catalog::name_in_catalog(write.service.view()), write.copy);
  return change_catalog("deregister",
                        consul_format::deregistration(listed.host().name(),
                                                      listed.services(0).id()));
}

/// Removing a node removes its services, so it waits for a second scan. Only
/// the adapter of the bridge's jobs scans twice.
async<void> adapter::remove_unused_nodes(const service_listing& listing) {
  std::set<std::string> unused;
  for (const auto& [name, node] : nodes_)
    if (node.is_own)
      unused.insert(name);
  for (const auto& [key, instances] : listing)
    for (const auto& listed : instances)
      unused.erase(ascii::lower(listed.metadata.get(catalog_form::node_key)));
  std::erase_if(unused_nodes_, [&unused](const std::string& name) {
    return unused.erase(name) == 0;
  });
  while (!unused_nodes_.empty()) {
    const auto name = unused_nodes_.extract(unused_nodes_.begin());
    const auto body = consul_format::deregistration(nodes_[name.value()].name);
    MUSTER_CO_TRY(co_await change_catalog("deregister", body));
  }
  unused_nodes_ = std::move(unused);
  co_return result<void>();
}

async<void> adapter::clean_up() {
  MUSTER_CO_TRY(co_await read_nodes());
  for (const auto nodes = nodes_; const auto& [name, node] : nodes)
    if (const auto body = consul_format::deregistration(node.name); node.is_own)
      MUSTER_CO_TRY(co_await change_catalog("deregister", body));
  co_return result<void>();
}

/// Every read goes through the leader, so the servers of one cluster cannot
/// disagree. Their addresses outlast their data, and their IDs their addresses.
async<server_report>
adapter::describe_server(std::vector<std::string> /*spaces*/) {
  server_report report;
  const json_reader parse_servers = [&report](const json_value& servers) {
    for (const auto& server : servers.items())
      report.members.emplace(server["Node"]["ID"].text());
    return result<void>();
  };
  if (const auto done =
          co_await fetch("/v1/health/service/consul", parse_servers);
      !done && done.error() != filtered().error())
    co_return std::unexpected(done.error());
  const json_reader parse_peers = [&report](const json_value& peers) {
    for (const auto& peer : peers.items())
      report.members.emplace(peer.text());
    return result<void>();
  };
  MUSTER_CO_TRY(co_await fetch("/v1/status/peers", parse_peers));
  report.members.erase("");
  co_return report;
}

/// A token without permissions gets empty lists, but Consul always has servers.
async<std::string> adapter::check_visibility() {
  std::string version;
  const json_reader parse = [&](const json_value& servers) -> result<void> {
    if (servers.items().empty())
      return filtered();
    version = servers.items()[0]["Service"]["Meta"]["version"].text();
    return {};
  };
  MUSTER_CO_TRY(co_await fetch("/v1/health/service/consul", parse));
  co_return version;
}

async<std::string> adapter::check() {
  auto version = co_await check_visibility();
  if (!version && with_.bridge.skips_services()
      && version.error() == filtered().error())
    version = std::string();
  co_return version;
}

async<instance_list> adapter::read(service_key key) {
  const auto name = catalog::name_in_catalog(key.view());
  instance_list instances;
  if (name == catalog::server_service || key.service.empty())
    co_return instances;
  std::vector<std::string> removals;
  const json_reader parse = [&](const json_value& response) {
    if (is_watching_)
      removals = consul_format::leftover_check_removals(response);
    return consul_format::read_instances(response, name, instances);
  };
  const auto path = "/v1/health/service/" + percent_encode(name);
  MUSTER_CO_TRY(co_await fetch(path, parse));
  if (!removals.empty()) {
    for (const auto& body : removals)
      MUSTER_CO_TRY(co_await change_catalog("deregister", body));
    instances.clear();
    MUSTER_CO_TRY(co_await fetch(path, parse));
  }
  if (instances.empty())
    MUSTER_CO_TRY(co_await check_visibility());
  co_return instances;
}

async<service_listing> adapter::read_all(std::string /*space*/) {
  std::vector<service_key> keys;
  const json_reader parse = [&keys](const json_value& names) -> result<void> {
    if (names.find(catalog::server_service) == nullptr)
      return filtered();
    for (const auto& service : names.members())
      if (service.name != catalog::server_service)
        keys.push_back(key_in_catalog(service.name));
    return {};
  };
  MUSTER_CO_TRY(co_await fetch("/v1/catalog/services", parse));
  MUSTER_CO_TRY(co_await read_nodes());
  service_listing listing;
  const common::numbered_step read_one = [&](std::size_t at) -> async<void> {
    auto instances = co_await read(keys[at]);
    MUSTER_CO_TRY(instances);
    listing[keys[at]] = std::move(*instances);
    co_return result<void>();
  };
  MUSTER_CO_TRY(
      co_await common::run_limited(keys.size(), parallel_requests, read_one));
  MUSTER_CO_TRY(co_await remove_unused_nodes(listing));
  co_return listing;
}

/// This index moves with every registration, but does not tell its service.
/// Indexes can go backward, so they are only compared for equality.
async<void> adapter::watch_services(std::vector<std::string> /*spaces*/,
                                    change_listener& listener) {
  is_watching_ = true;
  const auto known = std::exchange(services_index_, {});
  const auto request = blocking("/v1/catalog/services", known);
  const auto response = co_await send(request);
  MUSTER_CO_TRY(response);
  services_index_ = response->header("X-Consul-Index");
  if (services_index_ != known)
    listener.on_any_changed();
  co_return result<void>();
}

async<void> adapter::watch_instances(change_listener& listener) {
  const auto known = std::exchange(health_index_, {});
  auto request = blocking("/v1/health/state/any", known);
  // Each change sends the whole list, and the copies' checks tell nothing new.
  request.query.emplace_back(
      "filter",
      "Name != \"" + std::string(consul_format::export_check_name) + '"');
  const auto response = co_await send(request);
  MUSTER_CO_TRY(response);
  consul_format::health_digests health;
  const json_reader parse = [&health](const json_value& checks) {
    return consul_format::read_health(checks, health);
  };
  MUSTER_CO_TRY(co_await read_json(response->body, parse));
  health_index_ = response->header("X-Consul-Index");
  health_.swap(health);
  const auto report = [&](const std::string& name) {
    if (name.empty() || known.empty())
      listener.on_any_changed();
    else
      listener.on_service_changed(key_in_catalog(name));
  };
  for (const auto& [name, digest] : health_)
    if (const auto was = health.extract(name); !was || was.mapped() != digest)
      report(name);
  for (const auto& [name, digest] : health)
    report(name);
  co_return result<void>();
}

async<entry_listing> adapter::list(std::string scope) {
  // The names of one level come with the index of the whole tree.
  auto request = for_key(scope);
  request.query.emplace_back("keys", "true");
  request.query.emplace_back("separator", "/");
  auto response = co_await send(request);
  MUSTER_CO_TRY(response);
  auto index = response->header("X-Consul-Index");
  auto& cached = listings_[scope];
  if (index == cached.index && with_.time.steady() < cached.valid_until)
    co_return cached.keys;
  request.query.clear();
  request.query.emplace_back("recurse", "true");
  response = co_await send(request);
  MUSTER_CO_TRY(response);
  entry_listing keys;
  const json_reader parse = [&keys](const json_value& items) {
    return consul_format::read_keys(items, keys);
  };
  if (response->status == 200)
    MUSTER_CO_TRY(co_await read_json(response->body, parse));
  cached = {keys, std::move(index), with_.time.steady() + listing_lifetime};
  co_return keys;
}

async<entry_store::optional_value> adapter::read(std::string /*scope*/,
                                                 std::string key) {
  const auto request = for_key(key);
  const auto response = co_await send(request);
  MUSTER_CO_TRY(response);
  if (response->status == 404)
    co_return std::nullopt;
  wire::Value value;
  const json_reader parse = [&value](const json_value& found) {
    return consul_format::read_key(
        found.items().empty() ? found : found.items()[0], value);
  };
  MUSTER_CO_TRY(co_await read_json(response->body, parse));
  co_return value;
}

async<void> adapter::write(std::string /*scope*/, std::string key,
                           optional_value value, optional_value expected) {
  auto request = for_key(key);
  request.method = value ? "PUT" : "DELETE";
  request.query.emplace_back(
      "cas", std::to_string(expected ? expected->revision() : 0));
  if (value) {
    request.query.emplace_back("flags", std::to_string(value->flags()));
    request.body = value->content();
  }
  const auto response = co_await send(request);
  MUSTER_CO_TRY(response);
  if (!response->body.starts_with("true"))
    co_return fail(errc::aborted, "the key has changed meanwhile");
  co_return result<void>();
}

std::unique_ptr<remote_system> connect(adapter_dependencies dependencies) {
  return std::make_unique<adapter>(std::move(dependencies));
}

std::string normalize_prefix(std::string_view name) {
  name.remove_prefix(std::min(name.find_first_not_of('/'), name.size()));
  return std::string(name);
}

} // namespace consul_remote
} // namespace

constinit const system_kind consul_kind{.connect = &consul_remote::connect,
                                        .normalize_scope =
                                            &consul_remote::normalize_prefix,
                                        .has_prefixes = true};

} // namespace muster::bridge
