#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/api/clients.hpp"
#include "actors/api/row_watches.hpp"
#include "actors/core/audit/ports.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/raft/quick_reader.hpp"
#include "actors/support/sealing/key_service.hpp"
#include "actors/support/settings/row.hpp"
#include "protocols/base/http/loggable_path.hpp"
#include "protocols/base/metrics/metric_list.hpp"
#include "protocols/frontend/auth/auth_provider.hpp"
#include "protocols/frontend/auth/authorizer.hpp"
#include "protocols/frontend/jobs/job.hpp"
#include "protocols/frontend/module/module_spec.hpp"
#include "protocols/frontend/pipeline/grpc_api.hpp"
#include "protocols/frontend/routing/route.hpp"
#include "protocols/frontend/store/questions.hpp"

namespace muster::common {
class oidc_log_in;
struct datacenters;
} // namespace muster::common

namespace muster::http {
class local_client;
} // namespace muster::http

/// How the node starts, serves and stops each API. See README.md.
namespace muster::frontend {

class api_module;
class dispute_monitor;
class change_source; // change_source.hpp
struct dns_zones;    // dns_zones.hpp

using log_listener =
    std::function<void(std::string_view level, std::string_view text)>;

/// Process-wide operations. Any thread; none of them blocks.
struct process_controls {
  /// Starts a graceful shutdown.
  void (*shut_down)();
  void (*reload_settings)();
  std::string_view (*log_level)();
  /// Sends the log's lines to the listener for as long as it exists.
  void (*listen_to_log)(std::weak_ptr<const log_listener>);
  /// Asks a partition that this node leads to make `successor` its leader.
  void (*transfer_leadership)(const api::node&, partition_id,
                              node_id successor);
};

/// For the routes of the main port that describe and administer the node.
struct main_port_context {
  std::string context_path;
  std::uint32_t history_days;
  bool has_console_page;
  std::string mirror_product; ///< empty without an SQL mirror
  std::string login_type;     ///< `core.auth.system.type`
  std::string member_lookup;  ///< `core.member.lookup.type`
  /// One for each login provider.
  std::vector<std::shared_ptr<common::oidc_log_in>> oidc;
  /// Completes a login that the console started.
  std::function<http::response(const http::request&, std::string_view token,
                               std::chrono::seconds lasts)>
      enter_console;
};

/// The node has the settings of the SDK port, because the cluster record
/// identifies a member by it. A module opens it in `on_listening`.
struct sdk_port_context {
  rpc::server_settings server;
  std::size_t threads;
  std::size_t request_bytes_max; ///< of all requests that are being handled
  /// Gives the port's clients to the node, which moves them between members.
  std::function<void(std::shared_ptr<api::client_streams>)> serve_clients;
  /// Returns them, or null while the port is closed. Any thread.
  std::function<std::shared_ptr<api::client_streams>()> clients;
};

/// The modules' dependencies, which outlive their `stop`.
struct module_context {
  const keys::setting_groups& settings;
  job_context jobs;
  api::row_watches& watches;
  const raft::quick_reader* tables; ///< null if the storage has none
  std::shared_ptr<common::metrics_registry> metrics;
  std::shared_ptr<dispute_monitor> disputes;
  process_controls process;

  /// For products that complete the chain's checks or records themselves.
  common::auth_switches auth;
  std::shared_ptr<common::authenticator> authenticator;
  std::shared_ptr<audit::recorder> audit; ///< null: nothing is recorded
  std::shared_ptr<common::traffic_control> traffic; ///< null: no limits
  bool is_strict;

  /// `server.address`, where a port without an address of its own listens.
  std::string server_address;
  /// Where the shared ports listen.
  std::string address;
  std::uint16_t http_port;
  std::uint16_t grpc_port;
  main_port_context main_port;
  sdk_port_context sdk_port;

  std::string datacenter; ///< may be empty
  std::string zone;       ///< may be empty
  std::shared_ptr<common::datacenters> datacenters;
  std::size_t config_bytes_max;
  milliseconds override_kept; ///< once its instance is away
  std::string configured_log_level;
  sealing::key_services key_services;            ///< of the enabled modules
  std::vector<std::string_view> enabled_modules; ///< their names
  std::vector<api_module*> all_modules;          ///< including disabled ones
};

/// A request type of the SDK port. The views refer to static data.
struct sdk_message {
  std::string_view name;
  common::permission needs;
  std::string_view point; ///< its name in rate limit rules; may be empty
};

/// What one module serves.
struct api_tables {
  std::vector<common::product> http = {};    ///< on `module_spec::port`
  std::vector<pipeline::grpc_api> grpc = {}; ///< on `module_spec::grpc_port`
  /// Part of the main port's own API, and so of the console's and the MCP port.
  std::vector<common::product> main = {};
  std::vector<sdk_message> sdk = {};
  /// For other members. The empty topic gets the queries without a known one.
  common::topic_handlers questions = {};
  std::span<const common::secret_path> secret_paths = {};
  /// Replaces the lines that `--list-interfaces` prints for `http`.
  std::string (*list_routes)() = nullptr;
};

/// The permission that the console's user needs for a route; nullopt if pages
/// cannot use it.
using console_filter =
    std::optional<common::permission> (*)(const common::route&);

/// Offers every route to the console with its own permission.
inline std::optional<common::permission>
same_permission(const common::route& row) {
  return row.needs;
}

/// A route or gRPC method that the node's accounts leave open to anonymous
/// callers.
struct reachable_endpoint {
  const common::permission& needs;
  /// The route's pattern, or the name of a gRPC service or message.
  std::string_view pattern;
  http::method verb = http::method::post;
  bool is_through_console = false;
};

inline settings_context settings_context_of(const module_context& context) {
  return {.settings = context.settings,
          .server_address = context.server_address,
          .advertised_ip = {},
          .has_accounts = context.auth.any(),
          .clients_need_login = context.auth.open,
          .metrics_need_login = context.auth.metrics,
          .is_strict = context.is_strict};
}

/// Whether a port at `address` is reachable wherever the main port is.
inline bool covers_address(std::string_view address,
                           std::string_view main_address) {
  return address == main_address || address == "0.0.0.0" || address == "::";
}

/// Without accounts, only its address keeps callers away from the shared port,
/// and the console must not bypass that.
inline bool console_may_use_shared_port(const settings_context& node) {
  const auto port = shared_http_port.read(node.settings);
  return node.has_accounts
         || covers_address(node.address_of(port), node.server_address);
}

/// What the console's pages call on behalf of the user who is logged in.
struct console_api {
  std::vector<common::product> routes;

  // The pages use these to build command lines and to detect features.
  std::uint16_t port = 0;
  bool has_acl = false;
  std::string config_prefix = {};
};

/// How far other products can rely on what a product writes to the catalog.
struct catalog_access {
  bool is_separate = false; ///< it does not share its services
  bool is_open = false;     ///< anonymous callers can write
};

/// A config in `config.seed-dir`.
struct seed_config {
  std::string_view space, group, data_id, content;
  std::size_t content_bytes_max;
  bool has_options; ///< an options file sets some of the following
  std::string_view type, description, app_name, tags;
};

/// Fails if a backup request lacks a credential. Called on any thread.
using backup_check = std::function<result<void>(const http::request&)>;

/// Owned by the node and used by the main thread. The constructor must have no
/// effects, because the node also creates disabled modules, and others just to
/// list their tables.
class api_module {
public:
  virtual ~api_module() = default;

  /// Creates what the handlers share, starts jobs and registers metrics. No
  /// port is open yet and the event loops do not run, so it must not wait for
  /// them.
  virtual result<void> start(const module_context& /*context*/) { return {}; }
  /// Before `start`, the tables have every row, but cannot be served.
  virtual api_tables tables() const { return {}; }
  /// Provides in-process access to the module's HTTP port, once that is open.
  virtual void on_http_port(const module_context& /*context*/,
                            const http::local_client& /*port*/) {}
  /// The same for the port of any module, whose name is empty for the main one.
  virtual void on_any_http_port(std::string_view /*module*/,
                                const http::local_client& /*port*/) {}
  /// The node has opened the module's ports. A custom port is opened here.
  virtual result<void> on_listening(const module_context& /*context*/) {
    return {};
  }
  /// For the startup log: the open ports that `module_spec` does not declare.
  virtual std::string describe_ports() const { return {}; }
  /// Precedes the first `stop` of any module, so that clients can start to
  /// leave.
  virtual void prepare_stop() {}
  /// Stops jobs and streams before the module's ports close. Called only after
  /// `start`, even if that failed.
  virtual void stop() {}
  /// Follows `stop` once the node has closed those ports. A custom port is
  /// closed here, within `grace`.
  virtual void on_closed(milliseconds /*grace*/) {}

  /// What the main port serves if `module_spec::on_main_port` allows it.
  virtual std::vector<common::product> main_port_routes() const { return {}; }
  virtual std::optional<console_api>
  console_routes(const module_context& /*context*/) const {
    return std::nullopt;
  }

  /// The environments for which it serves configs, if its API has any.
  virtual std::vector<std::string>
  environments(const module_context& /*context*/) const {
    return {};
  }

  /// Null unless it is enabled and has configs. Called before or after `start`.
  virtual std::shared_ptr<const change_source>
  config_changes(const module_context& /*context*/) const {
    return nullptr;
  }

  /// Whether every API must check a config's content against its type.
  virtual bool checks_config_types(const module_context& /*context*/) const {
    return false;
  }

  /// Repeats the node's metrics under the names that the product's dashboards
  /// expect. Any thread.
  virtual void add_metric_aliases(common::metric_list& /*metrics*/) const {}

  // These two are called for an enabled module, without `start` and possibly
  // several times. The result outlives the module, and must contact nothing
  // until it is used. `module_spec::check` reports errors in the settings.

  /// Null unless the module checks user names and passwords.
  virtual std::shared_ptr<common::auth_provider>
  make_auth_provider(const keys::setting_groups& /*settings*/) const {
    return nullptr;
  }
  /// Null unless the module wraps and unwraps data keys.
  virtual std::shared_ptr<sealing::key_service>
  make_key_service(const keys::setting_groups& /*settings*/) const {
    return nullptr;
  }

  /// For `--check-config`, if the module is enabled: finds the errors in its
  /// files and addresses that would fail `start`. It must contact nothing.
  virtual result<void>
  check_before_start(const keys::setting_groups& /*settings*/,
                     const sealing::key_services& /*key_services*/) const {
    return {};
  }

  // These two apply the API's rules to `config.seed-dir`, without `start`.

  virtual result<void>
  check_seed_namespace(const keys::setting_groups& /*settings*/,
                       std::string_view /*id*/) const {
    return {};
  }
  /// Also sets the type, if the config has none.
  virtual result<void>
  prepare_seed_config(const keys::setting_groups& /*settings*/,
                      seed_config& /*config*/) const {
    return {};
  }

  // The exposure report calls these two without `start`.

  /// Null if the console does not offer the module with these settings.
  virtual console_filter
  console_permissions(const settings_context& /*node*/) const {
    return nullptr;
  }
  /// Refines what the node has derived from an endpoint's permission: it names
  /// the data, and applies the product's own authentication. Without it, the
  /// report has the permission's name, and takes `scope::product` for open.
  virtual void describe_access(const settings_context& /*node*/,
                               const reachable_endpoint& /*endpoint*/,
                               anonymous_access& /*access*/) const {}

  // These three are called for a disabled module too, whose data the cluster
  // may still have.

  virtual catalog_access
  access_to_catalog(const module_context& /*context*/) const {
    return {};
  }
  /// A backup contains secrets of APIs that accounts do not protect. May return
  /// an empty function.
  virtual backup_check guard_backups(const module_context& /*context*/) {
    return {};
  }
  /// Called if DNS is enabled.
  virtual result<void> add_dns_zone(const module_context& /*context*/,
                                    dns_zones& /*to*/) {
    return {};
  }
};

/// The checks of all modules, for a request that gives access to all data.
inline backup_check guard_of_all_data(const module_context& context) {
  std::vector<backup_check> checks;
  for (auto* each : context.all_modules)
    if (auto check = each->guard_backups(context))
      checks.push_back(std::move(check));
  return [checks = std::move(checks),
          on = context.auth](const http::request& asked) -> result<void> {
    if (on.metrics && !on.any())
      return fail(errc::permission_denied,
                  "only the metrics require a login, so no administrator can "
                  "log in for a backup: set core.auth.admin.enabled");
    for (const auto& check : checks)
      if (auto passed = check(asked); !passed)
        return passed;
    return {};
  };
}

/// Runs that guard for a request other than a backup.
inline result<void> require_all_data(const backup_check& guard,
                                     const http::request& asked) {
  const auto admitted = guard(asked);
  if (admitted)
    return {};
  return fail(errc::permission_denied,
              "this needs the same credentials as a backup. "
                  + admitted.error().message);
}

} // namespace muster::frontend
