#pragma once

#include <filesystem>
#include <string>

#include "tools/musterctl/client/node_client.hpp"
#include "tools/musterctl/conflux/command_options.hpp"
#include "tools/musterctl/conflux/documents.hpp"

/// musterctl's HTTP client for Conflux, Muster's config release API.
namespace muster::ctl::conflux {

constexpr const char* default_conflux_server = "127.0.0.1:8080";

/// Returns `~/.conflux/config.yaml`, or an empty path if HOME is not set.
std::filesystem::path defaults_file();
/// Null if there is no such file.
json::value read_defaults();

/// Returns the address in that file, or the usual one, if `server` is empty.
std::string server_or_default(const std::string& server);

/// Adds a missing port: the scheme's default for a URL, 8080 for a bare host.
std::string with_port(std::string server);

/// Prints a message to standard error.
void print_notice(const std::string& line);

/// Returns `/` and `name` as one path segment. Throws `stop` if it is invalid.
std::string segment(const std::string& name, const std::string& subject);

/// Adds Conflux's JSON bodies, errors and token renewal to `node_client`.
/// All calls block. A rejected request throws `stop` with the node's reason.
class client {
public:
  /// Renews a saved login that has expired or expires soon.
  static client of_user(const command_options& options);
  static client without_login(const command_options& options);

  json::value get(const std::string& target) const {
    return send("GET", target, nullptr);
  }
  /// Returns null if the node reports that the resource does not exist.
  json::value find(const std::string& target) const;
  /// Concatenates the field `list` of all pages. `target` must have a query or
  /// end with `?`.
  json::array all(const std::string& target, const std::string& list) const;
  json::value send(const std::string& method, const std::string& target,
                   const json::value& body) const;

  /// Saves the login for later commands.
  void keep_login(const std::string& user, const json::value& response);
  /// Makes later requests wait while the tenant's per-minute quota is used up.
  void enable_quota_wait() noexcept { waits_for_quota_ = true; }

  const node_client& node() const noexcept { return node_; }
  const std::string& token() const noexcept { return node_.login().token; }
  std::string url() const;

private:
  explicit client(node_client node) : node_(std::move(node)) {}
  void renew();
  [[noreturn]] void refused(unsigned status, const std::string& body) const;

  node_client node_;
  bool waits_for_quota_ = false;
};

/// The paths that look up a config by name, and that create or replace it.
std::string path_by_name(const command_options& of);
std::string path_to_put(const command_options& of);
/// `config` is a config as the node returns it.
inline std::string path_by_id(const json::value& config) {
  return "/api/v1/mgt/configs/" + std::to_string(integer_at(config, "id"));
}

/// Returns the decoded content of a version as the node returns it.
std::string content_of(const json::value& version);

} // namespace muster::ctl::conflux
