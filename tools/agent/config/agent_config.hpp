#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "actors/core/base/result.hpp"

/// Reads the flags and configuration files of `consul agent`.
namespace muster::agent {

/// A service or a check from a file.
struct definition {
  /// The JSON body that `/v1/agent/service/register` or
  /// `/v1/agent/check/register` takes for it, without tokens.
  std::string body;
  std::string token;
  std::string origin; ///< `FILE:LINE`
};

struct listen_address {
  std::string host; ///< an IP address; empty for a Unix socket
  std::uint16_t port = 0;
  std::string socket_path;
  bool operator==(const listen_address&) const = default;
};

struct tls_files {
  std::string ca_file, ca_path, cert_file, key_file;
  bool operator==(const tls_files&) const = default;
};

struct agent_tokens {
  std::string default_token, agent, dns, service_registration, recovery;
};

/// Consul's `dns_config`. Times are in seconds.
struct dns_options {
  std::string service_ttl; ///< comma-separated `name=seconds`
  std::uint32_t node_ttl = 0, soa_min_ttl = 0;
  bool only_passing = false;
  std::uint32_t udp_answer_limit = 3, a_record_limit = 0;
  bool enable_truncate = false;
};

/// The merged configuration, with Consul's defaults. Address templates are
/// already evaluated.
struct agent_config {
  std::string node_name; ///< the host name, unless one is configured
  std::string node_id;   ///< empty: not configured
  std::map<std::string, std::string> node_meta;
  std::string datacenter; ///< empty: not configured
  std::string data_dir;
  std::string pid_file;
  /// From `advertise_addr`, or else a `bind_addr` that is not a wildcard. If it
  /// is empty, the agent uses the address with which it reaches the cluster.
  std::string advertise_address;
  std::string advertise_address_wan; ///< empty: the same

  std::vector<listen_address> http, https, dns; ///< empty: disabled
  std::uint32_t socket_mode = 0;                ///< 0: not configured
  std::map<std::string, std::string> response_headers;

  /// `HOST:PORT` of the agent port of Muster's nodes, with IPv6 in brackets.
  std::vector<std::string> servers;
  bool verify_outgoing = false; ///< connects to the nodes with TLS
  std::string server_name;      ///< expected in their certificates, if set
  tls_files outgoing_tls, https_tls;
  bool https_verify_incoming = false;

  agent_tokens tokens;
  bool persists_tokens = false;

  std::string domain = "consul", alt_domain;
  dns_options dns_config;
  std::vector<std::string> recursors; ///< `IP:PORT`

  bool runs_scripts = false;
  bool leaves_on_terminate = true;
  bool leaves_on_interrupt = true;
  std::chrono::milliseconds check_update_interval{300'000};
  std::string log_level = "info"; ///< trace, debug, info, warn or error

  std::vector<definition> services, checks;
  /// A sentence for each flag or key that has no effect, starting with its
  /// `FILE:LINE: ` if it is in a file.
  std::vector<std::string> unsupported;
};

/// Reads the arguments that follow `agent`, and the files that they name. An
/// error starts with the file and line, if there is one.
result<agent_config> load_config(std::span<const std::string> arguments);

/// The flags that have an effect, for `--help`.
std::string describe_flags();

} // namespace muster::agent
