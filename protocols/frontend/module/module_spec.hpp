#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/support/settings/row.hpp"
#include "protocols/frontend/module/exposed_api.hpp"
#include "protocols/frontend/module/foreign_format.hpp"
#include "protocols/frontend/module/port_spec.hpp"

/// The name, ports and settings of the module that serves an API (README.md).
namespace muster::frontend {

class api_module; // api_module.hpp

/// Another name for one of the node's own settings.
struct setting_alias {
  std::string_view name;
  std::string_view setting;
};

/// A value that `security.mode=strict` sets. Any other one stops the start.
struct strict_setting {
  std::string_view name;
  std::string_view value;
  /// For the error message: the other value, and what it does.
  std::string_view other, effect;
};

struct setting_error {
  std::string key;
  std::string message;
};

/// The settings of all modules, and those of the node that they depend on.
struct settings_context {
  const keys::setting_groups& settings;
  std::string_view server_address;
  std::string_view advertised_ip;
  bool has_accounts = false;
  bool clients_need_login = false;
  bool metrics_need_login = false;
  bool is_strict = false;
  /// Some module sets `indirect_exposure::shows_dns_metadata`. Known only to
  /// `describe_exposure`.
  bool has_open_dns_metadata = false;

  std::string_view address_of(const port_settings& port) const {
    return port.address.empty() ? server_address
                                : std::string_view(port.address);
  }
};

/// How a module changes what anonymous callers can do on other ports.
struct indirect_exposure {
  bool guards_backups = false;
  bool shows_dns_metadata = false;
};

/// How the node combines the catalog with the services of the other APIs.
struct catalog_sharing {
  bool services_show_catalog = false;
  bool catalog_shows_services = false;
  std::string tags;       ///< of those services' instances, comma-separated
  std::string namespaces; ///< with a catalog of their own, comma-separated
  bool runs_checks = false;
};

/// A constant, read by any thread. Programs that only load the node's settings
/// link it too, so its functions must not call the rest of the product.
struct module_spec {
  /// The prefix of its settings, which include `NAME.enabled`.
  std::string_view name;
  std::string_view title; ///< for logs and reports
  /// For its routes, or for a protocol that it serves itself. May be null.
  const port_spec* port = &shared_http_port;
  /// For its gRPC methods. May be null.
  const port_spec* grpc_port = nullptr;
  std::span<const keys::row> settings;
  bool (*is_enabled)(const keys::setting_groups&);
  /// Completes the lines of `port` and `grpc_port`, which already have their
  /// address, TLS and the node's accounts. The node adds the access to routes
  /// and gRPC methods, so only a custom protocol lists its own. May be null.
  void (*describe_exposure)(const settings_context&, exposed_api& port,
                            exposed_api& grpc) = nullptr;

  // These three are optional, and are called for a disabled module too.
  indirect_exposure (*describe_indirect)(const settings_context&) = nullptr;
  /// Finds the errors that no single row can see.
  std::vector<setting_error> (*check)(const settings_context&) = nullptr;
  catalog_sharing (*share_catalog)(const keys::setting_groups&) = nullptr;

  std::span<const strict_setting> strict_settings = {};
  /// In strict mode, the node leaves the permissions of its routes unchanged.
  bool enforces_strict_mode = false;
  /// Reads `NAME.on-main-port`. Null if the main port never serves the module.
  std::optional<bool> (*on_main_port)(const keys::setting_groups&) = nullptr;
  /// Routes of the main port that its clients expect on the console port.
  std::span<const std::string_view> console_port_paths = {};
  /// The parameters whose values the access log shows. Never list one that may
  /// contain a secret or content.
  std::span<const std::string_view> logged_params = {};
  /// Variables that start with one of these need no `MUSTER_` prefix.
  std::span<const std::string_view> variable_prefixes = {};
  std::span<const setting_alias> aliases = {};
  foreign_format foreign = {};
};

/// An entry of a program's list of modules.
struct module_entry {
  const module_spec* spec;
  std::unique_ptr<api_module> (*make)();
};

} // namespace muster::frontend
