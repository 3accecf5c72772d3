#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "protocols/outbound/trust_store.hpp"
#include "tools/musterctl/client/node_client.hpp"
#include "tools/musterctl/conflux/documents.hpp"
#include "tools/musterctl/conflux/wishes.hpp"

/// Conflux' door as its commands use it.
namespace muster::ctl::conflux {

constexpr const char* usual_server = "127.0.0.1:8080";

/// Ends the message of a change whose answer did not come.
constexpr const char* outcome_unknown =
    "; the change may or may not have been applied";

/// `~/.conflux/config.yaml`; empty without a home.
std::filesystem::path defaults_file();
/// Null if there is no such file.
json::value read_defaults();

/// With a port: a URL without one has its scheme's, a bare host 8080.
std::string with_port(std::string server);

/// A line for people, on standard error.
void say(const std::string& line);

/// `/` and a name as one segment of a path. Stops if it is none.
std::string segment(const std::string& name, const std::string& what);

/// Of a JWT; null for other tokens. Not verified: that is up to the node.
json::value claims_of(const std::string& token);

/// Asks with the log-in and the TLS that `node_client` chooses. Blocks. A
/// refusal stops the command, with the node's reason.
class client {
public:
  /// A saved log-in that ends soon, or has ended, is renewed.
  static client of_user(const wishes& wanted);
  static client of_nobody(const wishes& wanted);

  json::value get(const std::string& target) const {
    return send("GET", target, nullptr);
  }
  /// Null if the node says that there is no such thing.
  json::value find(const std::string& target) const;
  /// The members `list` of all pages. `target` has a query, or ends with `?`.
  json::array all(const std::string& target, const std::string& list) const;
  json::value send(const std::string& method, const std::string& target,
                   const json::value& body) const;

  /// For later commands.
  void keep_login(const std::string& user, const json::value& answer);
  /// From now on it waits while a tenant's requests of a minute are used up.
  void be_patient() noexcept { is_patient_ = true; }

  const node_client& node() const noexcept { return node_; }
  const std::string& token() const noexcept { return token_; }
  std::string url() const;

private:
  explicit client(node_client node);
  void renew();
  [[noreturn]] void refused(unsigned status, const std::string& body) const;

  node_client node_;
  std::string token_;
  outbound::trust_store_ptr trusted_;
  bool is_patient_ = false;
};

/// Where a config is found by its name, and where it is made or replaced.
std::string path_by_name(const wishes& of);
std::string path_to_put(const wishes& of);
/// Of a config as the node shows it.
inline std::string path_by_id(const json::value& config) {
  return "/api/v1/mgt/configs/" + std::to_string(number_at(config, "id"));
}

/// Of a version as the node shows it.
std::string content_of(const json::value& version);

} // namespace muster::ctl::conflux
