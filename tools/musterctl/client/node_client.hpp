#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/host_port.hpp"
#include "actors/core/base/result.hpp"

namespace muster::outbound {
class trust_store;
} // namespace muster::outbound

/// A node's HTTP port as all commands use it.
namespace muster::ctl {

/// Which node, and how it is reached.
struct node_options {
  /// HOST or HOST:PORT; behind `https://` with TLS, behind `http://` without.
  /// Several are separated by commas.
  std::string node = "127.0.0.1:8848";
  /// A file of CAs in PEM form: with TLS, and only if one of them vouches for
  /// the node. Empty: those of the system do.
  std::string ca = {};
};

/// Names and values; sent percent-encoded.
using parameters = std::vector<std::pair<std::string, std::string>>;

struct node_request {
  std::string method{"GET"};
  std::string path;
  std::string bytes = {};  ///< the body, if that is no form
  parameters query = {};   ///< no secrets: servers write it into logs
  parameters form = {};    ///< the body
  parameters headers = {}; ///< sent as they are, in place of the usual
  milliseconds at_most{30'000};
  /// Enough for a page of a list with the longest names there can be.
  std::size_t answer_bytes_max = 16U << 20;
};

struct node_response {
  unsigned status = 0;
  std::string body;
};

/// Who asks. Without a token that is nobody, which is enough while the node has
/// accounts switched off.
struct shown_login {
  enum class source : std::uint8_t { none, file, environment };

  source from = source::none;
  std::string user; ///< only of a file
  std::string token;
};

/// The node's address. `invalid_argument` if there is none in that text.
result<host_port> address_in(const std::string& node);

/// The entries of a comma-separated list; never none. A leading `https://`
/// applies to all that have no scheme.
std::vector<std::string> addresses_in(const std::string& nodes);

/// Sets the PEM files that all later connections to nodes present. Without
/// `key`, the key is in `certificate`. Call it before any thread starts.
void use_client_certificate(std::string certificate, std::string key);

/// Asks a node, with the same log-in each time. Blocks.
///
/// Of several nodes, one is chosen by its readiness probe before the first
/// request. A request is never repeated, so no write can be applied twice.
///
/// Where the last log-in went by TLS, so does all that follows, unless the
/// address says `http://`: neither passwords nor tokens go there in plain text
/// because a flag was forgotten.
class node_client {
public:
  static result<node_client> of_nobody(const node_options& wanted);
  /// As who MUSTER_TOKEN says, else as who has logged in there last.
  static result<node_client> of_user(const node_options& wanted);

  /// Another node of that cluster, which knows the same log-in.
  result<node_client> at(const std::string& node) const;

  /// A port of the same host, with this token instead of the login.
  node_client at_port(std::uint16_t port, std::string token) const;

  /// The response, whatever its status.
  result<node_response> send(const node_request& what) const;
  /// Describes a response whose status is not 200.
  error failure(const node_response& response) const;

  /// The body of an answer with status 200. `unauthenticated`: the node wants a
  /// log-in, or another one; the text says how to get it.
  result<std::string> ask(const node_request& what) const;

  const host_port& where() const noexcept { return where_; }
  /// HOST:PORT
  const std::string& name() const noexcept { return name_; }
  const shown_login& login() const noexcept { return login_; }
  /// As `saved_login::ca`.
  const std::optional<std::string>& ca() const noexcept { return ca_; }
  /// Null without TLS.
  const std::shared_ptr<const outbound::trust_store>& tls() const noexcept {
    return trusted_;
  }

private:
  explicit node_client(host_port where);
  static result<node_client> open(const node_options& wanted, bool as_user);
  static result<node_client> open_one(const node_options& wanted, bool as_user);

  host_port where_;
  std::string name_;
  shown_login login_;
  std::optional<std::string> ca_;
  std::shared_ptr<const outbound::trust_store> trusted_;
};

/// What is wrong, by a node's answer with another status than 200: a message in
/// JSON, or plain text.
error refusal_in(unsigned status, const std::string& body);

/// `a=1&b=%2F`
std::string encoded(const parameters& all);

} // namespace muster::ctl
