#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string_view>

#include "actors/settings/row.hpp"
#include "protocols/frontend/module/exposed_api.hpp"

/// What a product declares about itself. See README.md.
namespace muster::frontend {

class api_module; // api_module.hpp

/// Another name for one of the node's own settings.
struct setting_alias {
  std::string_view name;
  std::string_view setting;
};

/// A Spring application whose settings file the node accepts. The file enables
/// the module.
struct spring_application {
  std::string_view name;         ///< `spring.application.name`, in lower case
  std::string_view port_setting; ///< what its `server.port` stands for
};

/// A key that has a meaning only in such a file.
struct spring_key {
  std::string_view name;
  std::string_view setting = {};    ///< empty: the key has no effect
  std::string_view why_unused = {}; ///< for the warning in that case
};

/// The settings from which a module derives its exposure.
struct exposure_context {
  const keys::setting_groups& settings;
  bool has_accounts = false;
  bool metrics_need_login = false;
  bool is_strict = false;
};

/// A constant, read by any thread. Programs that only load the node's settings
/// link it too, so its functions must not call the rest of the product.
struct module_spec {
  /// The prefix of its settings, which include `NAME.enabled`.
  std::string_view name;
  std::string_view title; ///< for logs and reports
  /// It needs the shared gRPC port in addition to the HTTP port.
  bool has_grpc = false;
  std::span<const keys::row> settings;
  bool (*is_enabled)(const keys::setting_groups&);
  /// Adds what anonymous callers can do. Both lines already have their address,
  /// TLS and the node's accounts; `grpc` is ignored without `has_grpc`.
  void (*describe_exposure)(const exposure_context&, exposed_api& http,
                            exposed_api& grpc);

  /// Reads `NAME.on-main-port`. Null if the main port never serves the module.
  std::optional<bool> (*on_main_port)(const keys::setting_groups&) = nullptr;
  /// Routes of the main port that its clients expect on the console port.
  std::span<const std::string_view> console_port_paths = {};
  /// Variables that start with one of these need no `MUSTER_` prefix.
  std::span<const std::string_view> variable_prefixes = {};
  std::span<const setting_alias> aliases = {};
  std::span<const spring_application> spring_applications = {};
  std::span<const spring_key> spring_keys = {};
};

/// An entry of a program's list of modules.
struct module_entry {
  const module_spec* spec;
  std::unique_ptr<api_module> (*make)();
};

} // namespace muster::frontend
