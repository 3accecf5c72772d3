#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/fwd.hpp>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/host_port.hpp"
#include "actors/core/base/result.hpp"

namespace muster::outbound {
class trust_store;
} // namespace muster::outbound

/// The client that all commands use for a node's HTTP port.
namespace muster::ctl {

/// Selects the node and how to connect to it.
struct node_options {
  /// HOST or HOST:PORT. The prefix `https://` selects TLS and `http://` plain
  /// text. Several nodes are separated by commas.
  std::string node = "127.0.0.1:8848";
  /// A PEM file of CA certificates. It enables TLS, and one of the CAs must
  /// verify the node. If it is empty, TLS uses the system's CAs.
  std::string ca = {};
};

/// Names and values; sent percent-encoded.
using parameters = std::vector<std::pair<std::string, std::string>>;

struct node_request {
  std::string method{"GET"};
  std::string path;
  std::string bytes = {};  ///< the body, unless it is a form
  parameters query = {};   ///< no secrets, because servers log it
  parameters form = {};    ///< the body
  parameters headers = {}; ///< sent as is; override the defaults
  milliseconds at_most{30'000};
  /// Enough for one page of a list with the longest possible names.
  std::size_t response_bytes_max = 16U << 20;
};

struct node_response {
  unsigned status = 0;
  std::string body;
  /// With status 403: who was denied what.
  std::string denial = {};
};

/// The caller's credentials. Without a token the caller is anonymous, which is
/// enough while the node has authentication disabled.
struct login_credentials {
  enum class source : std::uint8_t { none, file, environment };

  source from = source::none;
  std::string user; ///< only for a saved login
  std::string token;
};

/// Decodes a JWT without verifying it. Returns null for other tokens.
boost::json::value claims_of(const std::string& token);
/// The user that a token of Muster names, for messages. Empty for other tokens.
std::string user_in_token(const std::string& token);

/// Parses a node's address. Fails with `invalid_argument` if it is malformed.
result<host_port> address_in(const std::string& node);

/// Splits a comma-separated list. The result is never empty. A leading
/// `https://` applies to all entries that have no scheme.
std::vector<std::string> addresses_in(const std::string& nodes);

/// Sets the PEM files that all later connections to nodes present. Without
/// `key`, the key is in `certificate`. Call it before any thread starts.
void use_client_certificate(std::string certificate, std::string key);
/// Returns those two files, or empty names.
std::pair<std::string, std::string> client_certificate();

/// Sends requests to one node, always with the same login. All calls block the
/// calling thread.
///
/// If several nodes are given, one is chosen by its readiness probe before the
/// first request. A request is never repeated, so no write is applied twice.
///
/// If the last login used TLS, later requests do too, unless the address starts
/// with `http://`. A forgotten flag therefore never sends a password or token
/// in plain text.
class node_client {
public:
  static result<node_client> without_login(const node_options& options);
  /// Authenticates with MUSTER_TOKEN, or else with the node's saved login.
  static result<node_client> of_user(const node_options& options);
  /// Ignores saved logins and variables. Without `trusted`, it uses no TLS.
  static result<node_client>
  direct(const std::string& node,
         std::shared_ptr<const outbound::trust_store> trusted);

  /// Returns a client for another node of the cluster, with the same login.
  result<node_client> at(const std::string& node) const;

  /// Returns a client for another port of this host that uses `token`.
  node_client at_port(std::uint16_t port, std::string token) const;

  /// Replaces the token for later requests, but not the saved login.
  void set_token(std::string token) { login_.token = std::move(token); }

  /// Returns the response, whatever its status, or the transport's error.
  result<node_response> fetch(const node_request& request) const;
  /// Like `fetch`, but an error also says what it means for the user.
  result<node_response> send(const node_request& request) const;
  /// Describes a response whose status is not 200.
  error failure(const node_response& response) const;

  /// Returns the body of a response with status 200. `unauthenticated` means
  /// that a new login is needed; the message explains how to log in.
  result<std::string> ask(const node_request& request) const;

  /// The command that logs in here, with the flags that the connection needs.
  /// `address_flag` is `--node`, or `--server` for the Conflux port.
  std::string login_command(const std::string& address_flag) const;

  const host_port& where() const noexcept { return where_; }
  /// HOST:PORT
  const std::string& name() const noexcept { return name_; }
  const login_credentials& login() const noexcept { return login_; }
  /// As `saved_login::ca`.
  const std::optional<std::string>& ca() const noexcept { return ca_; }
  /// Null without TLS.
  const std::shared_ptr<const outbound::trust_store>& tls() const noexcept {
    return trusted_;
  }

private:
  explicit node_client(host_port where);
  static result<node_client> open(const node_options& options, bool as_user);
  static result<node_client> open_one(const node_options& options,
                                      bool as_user);

  host_port where_;
  std::string name_;
  login_credentials login_;
  std::optional<std::string> ca_;
  std::shared_ptr<const outbound::trust_store> trusted_;
};

/// Builds the error for a failed response from its status and its body, which
/// is JSON with a message or plain text.
error refusal_in(unsigned status, const std::string& body);

/// Says that a change may have been applied, unless the request was not sent.
error with_unknown_outcome(error why);
/// Removes that note again, for a request that changes nothing.
error without_unknown_outcome(error why);

/// `a=1&b=%2F`
std::string encoded(const parameters& all);

} // namespace muster::ctl
