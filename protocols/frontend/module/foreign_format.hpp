#pragma once

#include <cstdint>
#include <span>
#include <string_view>

/// Settings file formats of the servers that Muster replaces. The node
/// translates them into its own settings
/// (actors/node/settings/foreign_settings.hpp).
namespace muster::frontend {

/// How the value of a foreign key is translated.
enum class foreign_kind : std::uint8_t {
  alias,       ///< unchanged
  unused,      ///< ignored, with a warning
  data_dir,    ///< unless the node's data is already in another directory
  peers,       ///< a list of hosts with Raft ports
  api_address, ///< `host:port` of the shared HTTP port
  jwt_secret,  ///< enables authentication
  jwt_hours,   ///< the lifetime of tokens
  tls,         ///< stops the start unless it is false
};

/// Whether a key identifies a file as one of the other server.
enum class file_marker : std::uint8_t {
  never,
  with_file_name, ///< if the file is named after the module
  always,
};

/// A key that has this meaning only in such a file. An `alias` that starts with
/// `nacos.` also counts in other files, variables and flags, if it is written
/// with that prefix.
struct foreign_key {
  std::string_view name;
  foreign_kind kind;
  /// The Muster setting, or for `unused` the reason.
  std::string_view text = {};
  file_marker marks = file_marker::with_file_name;
};

/// A Spring application, recognized by its `spring.application.name`.
struct spring_application {
  std::string_view name;         ///< in lower case
  std::string_view port_setting; ///< what its `server.port` stands for
};

/// A file in this format enables the module.
struct foreign_format {
  std::span<const foreign_key> keys = {};
  /// If there are none, files are recognized by `foreign_key::marks`.
  std::span<const spring_application> spring_applications = {};
  /// Variables that start with this set `keys` while the module is enabled.
  std::string_view variable_prefix = {};
  /// The beginnings of further `unused` keys, in lower case and without
  /// separators.
  std::span<const foreign_key> unused_prefixes = {};
};

} // namespace muster::frontend
