#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

/// The C++ SDK: reads configs from a Muster cluster and keeps them current,
/// through the Nacos API or Conflux, Muster's config release API.
namespace muster::sdk {

class error : public std::runtime_error {
public:
  enum class cause : std::uint8_t { invalid_options, unavailable, refused };

  error(cause reason, const std::string& message)
      : std::runtime_error(message), why_(reason) {}
  cause why() const noexcept { return why_; }

private:
  cause why_;
};

enum class protocol : std::uint8_t { conflux, nacos };

/// What the constructor does if no endpoint is available.
enum class boot_strategy : std::uint8_t {
  fail_safe,   ///< start from the snapshot, or throw if there is none
  fail_fast,   ///< throw
  start_empty, ///< start from the snapshot, or without configs
};

struct options {
  protocol api = protocol::conflux;
  /// Such as `http://10.0.0.1:8080`. They are tried in turn.
  std::vector<std::string> endpoints;
  /// The configs to read, at most 200. They need not exist yet.
  std::vector<std::string> names;
  std::string tenant, app, env;        ///< for Conflux
  std::string namespace_id = "public"; ///< for Nacos
  std::string group = "DEFAULT_GROUP"; ///< for Nacos
  /// They select a release rule or a gray version.
  std::map<std::string, std::string> labels;

  /// With a user, the client logs in, and does so again when its token expires.
  std::string user, password;
  std::string token;
  /// Is called before each request instead of using `token`.
  std::function<std::string()> token_source;
  /// PEM files. Without `ca_file`, the system's CAs verify the servers.
  std::string ca_file, client_certificate, client_key;

  std::string snapshot_path;
  std::string snapshot_key; ///< 32 secret bytes, required with a path
  boot_strategy boot = boot_strategy::fail_safe;

  std::chrono::milliseconds timeout{5'000}; ///< of one request
  /// Called for failures that the client recovers from by itself.
  std::function<void(const std::string&)> on_problem;
};

struct config {
  std::string content;
  /// Conflux's version number, or the MD5 of a Nacos config.
  std::string version;
};

/// Holds the configs in memory, and owns a thread that updates them. All member
/// functions are thread-safe, and the getters never block on the network.
class client {
public:
  /// Gets nullopt while the config does not exist or no rule matches.
  using callback = std::function<void(const std::optional<config>&)>;

  /// Reads all configs. Throws `error`.
  explicit client(options chosen);
  client(const client&) = delete;
  client& operator=(const client&) = delete;
  /// Shuts down. A callback must not destroy its client.
  ~client();

  std::optional<config> get(const std::string& name) const;

  /// These return `fallback` unless the config has a value of that type. `name`
  /// may end with `#` and a JSON Pointer, as in `db.json#/pool/size`.
  std::string get_string(const std::string& name,
                         const std::string& fallback) const;
  std::int64_t get_int(const std::string& name, std::int64_t fallback) const;
  double get_double(const std::string& name, double fallback) const;
  bool get_bool(const std::string& name, bool fallback) const;

  /// Calls `changed` now if the config has been read, and then after each
  /// change. Callbacks run one at a time, and delay all updates meanwhile.
  /// Throws `error` for a name that the options do not list.
  void on_change(const std::string& name, callback changed);

  /// Reads all configs now. Throws `error`.
  void refresh();
  /// False while the configs may be outdated, as after a start from a snapshot.
  bool is_connected() const;
  /// Ends the updates and the callbacks. The getters keep working.
  void shutdown();

private:
  class state;
  std::unique_ptr<state> state_;
};

} // namespace muster::sdk
