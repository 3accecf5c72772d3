#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/support/accounts/ldap/settings.hpp"
#include "actors/support/accounts/oidc/settings.hpp"
#include "actors/core/base/circuit_breaker.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/base/secret.hpp"
#include "actors/support/settings/row.hpp"

/// What the operator can set, and where the values come from.
///
/// Names and defaults are Nacos' and Batata's where they have one; where Muster
/// chose another default the comment says so. keys.cpp has the one table that
/// ties a name to a member here. Nothing in this folder knows CAF.
namespace muster {

/// The cluster's port is the main port plus this, on every member.
inline constexpr std::uint16_t cluster_port_offset = 1001;

/// All settings of a node. A plain value: made once by `load_settings`, then
/// read-only. Every value has been checked against its range. The settings of
/// a module are `of<its struct>()`.
struct settings : keys::setting_groups {
  using seconds = std::chrono::seconds;
  using milliseconds = std::chrono::milliseconds;

  struct server_group {
    std::string address = "0.0.0.0"; ///< bind address of all doors
    std::string ip;                  ///< told to others; empty = `address`
    std::uint16_t port = 8848;       ///< HTTP; the others are offsets of it
    /// Empty (root) or "/x" without a slash at the end.
    std::string context_path = "/nacos";
    /// True: alone, whatever names members. Not set: in a cluster if anything
    /// names its members. Nacos' code default is false.
    std::optional<bool> standalone;
    /// SIGTERM to end. Batata's 30 s; Muster's own default is 5.
    seconds drain_timeout{5};
  } server;

  struct cluster_group {
    std::string member_list; ///< see parse_member_list
    std::string members_file = "conf/cluster.conf";
    std::string moved; ///< see parse_moves
    std::string join; ///< see parse_member_list
    std::uint32_t bootstrap_expect = 0;
    secret join_token;
    /// Not a setting: the data directory has the CA of a cluster with join tokens.
    bool has_stored_ca = false;
    std::string leave_on_shutdown = "false"; ///< or `true`, or `scale-down`
    seconds leave_timeout{45};
    /// `existing`: an empty data directory never founds a cluster.
    std::string initial_state = "new";
    /// Where the list comes from: `file` (the two above), `address-server` or
    /// `standalone` (nowhere).
    std::string lookup = "file";
    std::string address_server_domain = "jmenv.tbsite.net"; ///< Nacos' default
    std::uint16_t address_server_port = 8080;
    std::string address_server_url = "/nacos/serverlist";
    std::uint32_t address_server_tries = 5;
    /// True: nodes on other hosts are talked to without TLS.
    bool plaintext = false;
    /// PEM files of the TLS between nodes: all three or none.
    std::string tls_ca, tls_certificate, tls_key;
    /// Probes (one in 2 s) of a member that fail before it counts as down.
    std::uint32_t failures_max = 3;
    milliseconds election_timeout{1000};
    /// A member that is silent for so long gives its votes to others, if there
    /// are enough; 0 = never.
    seconds replace_after{1800};
    seconds removal_delay{0};
    /// Members compare a partition's tables after so many writes; 0 = never.
    std::uint32_t compare_every = 10'000;
    std::string datacenter, region, zone; ///< of this node
    std::string locality_weight = "1"; ///< a decimal number
    std::string replicas = "3";
    /// The zone or datacenter whose nodes lead; empty: all nodes do.
    std::string leader_zone;
    std::string leaders = "spread";

    bool has_tls() const noexcept { return !tls_ca.empty(); }
    bool uses_own_ca() const noexcept {
      return has_stored_ca || !join_token.text.empty();
    }
    bool is_encrypted() const noexcept { return has_tls() || uses_own_ca(); }
  } cluster;

  /// TLS towards clients: PEM files, or a key store instead of certificate and
  /// key. Without a certificate there is none.
  struct client_tls_group {
    bool enabled = true; ///< false: none whatever the rest says
    std::string certificate, key;
    secret key_password; ///< of the key, or of the key store
    std::string ca; ///< of clients' certificates
    /// Whether clients show a certificate: none, want (they may) or need.
    std::string clients = "none";
    std::string versions; ///< "TLSv1.2,TLSv1.3"; empty = both
    std::string ciphers;  ///< empty = OpenSSL's
    /// Clients may also speak in the clear, on the same port.
    bool plain_too = true;

    bool is_on() const noexcept { return enabled && !certificate.empty(); }
  } tls;

  /// The same for the SDK port, with Nacos' names. What is not set here is as
  /// in `tls`.
  struct sdk_tls_group {
    std::optional<bool> enabled; ///< not set: if there is a certificate
    std::string certificate, key, ca;
    secret key_password;
    std::optional<bool> mutual; ///< clients need a certificate
    std::string versions, ciphers;
    std::optional<bool> plain_too;
  } sdk_tls;
  /// What the SDK port uses.
  client_tls_group tls_of_sdk() const;

  struct http_group {
    std::uint32_t workers = 0;        ///< io threads; 0 = one per core
    seconds keep_alive{75};           ///< idle time of a connection
    seconds request_timeout{60};      ///< until a request is read completely
    seconds head_timeout{10};         ///< until a request's head is read
    std::uint64_t head_bytes_max = 65536;
    /// Largest body of any route; what takes contents takes this much. Above
    /// config.content_bytes_max, since a form can grow three times by
    /// percent-encoding.
    std::uint64_t body_bytes_max = 33554432;
    std::uint32_t connections_max = 50000;
  } http;

  /// Which web pages may call the HTTP APIs. Lists are separated by commas.
  struct cors_group {
    std::string origins;          ///< empty = CORS is off; `*` = any
    std::string methods, headers; ///< empty = any
    bool credentials = false;     ///< Nacos' default is true
    seconds max_age{18000};
  } cors;

  struct grpc_group {
    std::string address;              ///< bind; empty = server.address
    std::uint16_t port_offset = 1000; ///< SDK port = server.port + this
    std::uint64_t inbound_bytes_max = 10485760;
    milliseconds keep_alive_time{7200000};
    milliseconds keep_alive_timeout{20000};
    /// A client that pings more often is sent away (GOAWAY); 0 = it may. Nacos'
    /// 300,000; Muster's own default is 0: a ping costs next to nothing, and
    /// some clients send them each minute.
    milliseconds permit_keep_alive_time{0};
    /// Streams of clients. Batata's 10,000; Muster's own default is 50,000.
    std::uint32_t connections_max = 50000;
    /// A stream whose client reads nothing for this long is cut off. Batata's
    /// 5 s, tried five times; Muster's own default is 30 s.
    milliseconds push_timeout{30000};
    /// Pushes that wait for a slow client, per stream. Batata's 128; Muster's
    /// own default is 1024, for clients that subscribe to much at once.
    std::uint32_t push_queue_max = 1024;
    /// A connection from which nothing came for this long is probed. Batata's
    /// 60 s; Muster's own default is Nacos' 20 s.
    milliseconds connection_stale{20000};
  } grpc;

  struct naming_group {
    bool expire_instances = true;     ///< delete after heart-beat loss
    /// Changes of one service are merged for this long before they are pushed.
    /// Nacos' 500; Muster's own default is 50.
    milliseconds push_delay{50};
    std::uint64_t push_bytes_per_second = std::uint64_t{300} << 20U;
    /// When clients get other datacenters' instances: failover, merge or off.
    std::string remote_use = "failover";
    bool empty_service_auto_clean = true; ///< false: existing services stay
    milliseconds empty_service_expire{60000};
    /// A client of heart-beats that is silent for so long goes with all it
    /// registered, whatever `expire_instances` and its metadata say.
    milliseconds client_expire{180000};
    /// A node that was away for no longer shows the ephemeral instances it knew
    /// until their clients are back or their time is over; 0 = never.
    seconds restore_within{3600};
    /// What an operator set for an instance outlives it for so long.
    milliseconds metadata_expire{60000};
  } naming;

  struct config_group {
    std::uint64_t content_bytes_max = 10485760;
    std::uint32_t retention_days = 30;  ///< of the history
    std::uint32_t retention_count = 0;  ///< its rows of a config; 0 = all
    std::string seed_dir; ///< imported at a cluster's first start
    /// Pushes of a change that a client leaves unanswered before it is cut off;
    /// 0 = any number.
    std::uint32_t push_retries_max = 50;
  } config;

  struct console_group {
    /// 0 = none. Not set: 8081, if the main port is 8848.
    std::optional<std::uint16_t> port;
    std::string context_path;
    bool has_page = true;
  } console;

  struct mcp_registry_group {
    bool enabled = false;
    std::uint16_t port = 9080;
  } mcp_registry;

  struct encryption_group {
    std::string key_file; ///< empty: what is stored is not encrypted
  } encryption;

  struct backup_group {
    std::string public_key; ///< empty: archives are not encrypted
    seconds max_age{0};     ///< 0: backups are not recorded
  } backup;

  struct storage_group {
    std::string data_dir = "./data";
    seconds orphan_retention{0}; ///< 0: orphaned rows stay
    /// Config partitions, fixed when the data directory is first used.
    std::uint32_t partitions = 16;
    std::uint32_t state_workers = 0; ///< 0: chosen by the number of CPUs
    /// Bound of the config snapshots kept for readers.
    std::uint64_t config_cache_bytes = 134217728;
    std::uint64_t block_cache_bytes = 33554432;
    std::uint64_t write_buffer_bytes = 16777216;
    /// Log entries of a partition after which its log is compacted. Batata's
    /// 10,000; Muster's own default is 50,000.
    std::uint64_t snapshot_threshold = 50000;
  } storage;

  struct log_group {
    std::string level = "info"; ///< trace debug info warn error off
    std::string format = "plain"; ///< plain or json
    std::string file;           ///< beside stderr; empty = none
    std::uint64_t file_bytes_max = 0; ///< then it is rotated; 0 = never
    std::uint32_t files_max = 10;     ///< the current one included
    bool to_stderr = true;
    bool to_journal = false;
    /// Batata's way to name `file`: `muster.log` in `directory`.
    bool to_directory = false;
    std::string directory = "logs";
  } log;

  /// A line for each HTTP request.
  struct access_log_group {
    bool enabled = false;
    std::string directory; ///< empty = log.directory
    std::string pattern;   ///< in Tomcat's letters; empty = Nacos' default
    std::uint32_t retention_days = 30; ///< 0 = for ever
  } access_log;

  /// Of traces, by their usual names, and not checked yet: OpenTelemetry wants
  /// a wrong value to be a warning. May hold secrets.
  std::map<std::string, std::string, std::less<>> otel;

  /// The database that mirrors the data.
  struct database_group {
    secret url; ///< empty = none
    secret url_1, url_2; ///< further hosts, of which one takes writes
    std::string user;
    secret password;
    std::string time_zone; ///< of its times without one; empty = this host's
    bool allows_mysql = false;
  } database;

  struct auth_group {
    bool enabled = false;
    /// Not set: as `enabled`. Nacos' defaults of these two are true.
    std::optional<bool> admin_enabled;
    std::optional<bool> console_enabled;
    bool metrics_enabled = false; ///< Muster's own
    std::string system_type = "nacos";
    /// The header by which other servers are known, and what it says. Without
    /// one of them none is.
    std::string identity_key;
    secret identity_value;
    secret token_secret; ///< base64; empty: the cluster draws one
    secret token_secret_previous; ///< still counts while the key is changed
    seconds token_expire{18000};
    /// Of new passwords; Nacos takes any.
    std::uint32_t password_length_min = 8;
    std::uint32_t password_classes_min = 3;
    std::string anonymous_read; ///< resources, separated by commas

    bool guards_admin() const noexcept {
      return admin_enabled.value_or(enabled);
    }
    bool guards_console() const noexcept {
      return console_enabled.value_or(enabled);
    }
  } auth;

  struct security_group {
    /// `strict` makes every API deny by default; see security_mode.hpp.
    std::string mode = "compatible";
    /// If no administrator exists, the node creates one with this password.
    secret initial_admin_password;
    /// The cluster accepts this node although its settings are weaker.
    bool allows_downgrade = false;

    bool is_strict() const noexcept { return mode == "strict"; }
  } security;

  /// Who changed what, and who was refused.
  struct audit_group {
    std::optional<bool> enabled; ///< not set: where accounts are on
    std::uint32_t retention_days = 90;
    std::uint64_t table_bytes_max = 0; ///< 0 = no limit
    /// Of JSON lines; empty: `audit/audit.log` in the data directory.
    std::string file;
    std::uint64_t file_bytes_max = 104857600;
    std::uint32_t files_max = 10; ///< the current one included; 0 = none
  } audit;

  using ldap_group = ldap_settings;
  ldap_group ldap;
  using oidc_group = oidc_settings;
  oidc_group oidc;
  oauth_settings oauth;

  breaker_rules breaker;

  /// The old doors; all stay open unless set false.
  struct compatibility_group {
    bool client = true;
    bool admin = true;
    bool console = true;
  } compatibility;

  struct check_group {
    bool namespaces = false;          ///< refuse unknown ones on register
  } check;

  /// What one address or user may take, and every other one, too; 0 = any
  /// number.
  struct limits_group {
    std::uint32_t requests_per_address = 0; ///< a second
    std::uint32_t requests_per_user = 0;    ///< a second
    std::uint32_t connections_per_address = 0;
    milliseconds read_hold{2'000};
    /// See `common::overload_rules`.
    std::uint32_t overload_calls = 1'000;
    milliseconds overload_after{4'000};
    milliseconds overload_max_wait{1'000};
  } limits;

  /// `fit_to_memory` lowers the sizes to what `limit` allows.
  struct memory_group {
    std::uint64_t limit = 0; ///< 0 = the cgroup's
    /// Off by default, because released programs rely on the largest sizes.
    bool fits_request_sizes = false;
    std::uint64_t row_cache_bytes = 16U << 20U;
    std::uint64_t thread_cache_bytes = 32U << 20U; ///< tcmalloc's, in total
    /// For each port: requests in progress, and gRPC messages that arrive.
    std::uint64_t request_bytes = 512U << 20U;
    std::uint64_t grpc_receive_bytes = 1U << 30U;
    /// For all ports together: responses that wait for their clients.
    std::uint64_t unsent_bytes = 512U << 20U;
    std::uint64_t response_cache_bytes = 128U << 20U;
    /// Lowers a port's own limit on requests in progress.
    std::uint64_t requests_max = UINT64_MAX;
  } memory;

  std::uint16_t sdk_port() const noexcept {
    return static_cast<std::uint16_t>(server.port + grpc.port_offset);
  }
  std::uint16_t cluster_port() const noexcept {
    return static_cast<std::uint16_t>(server.port + cluster_port_offset);
  }
  /// 0 = none. Nodes with other main ports may share a machine.
  std::uint16_t console_port() const noexcept {
    return console.port.value_or(server.port == 8848 ? 8081 : 0);
  }
  const std::string& grpc_address() const noexcept {
    return grpc.address.empty() ? server.address : grpc.address;
  }
};

/// Name and value of every variable of the process.
using process_environment = std::vector<std::pair<std::string, std::string>>;

/// Copies a null-terminated `environ`.
process_environment read_environment(char** variables);

/// What the command line asks for.
enum class start_mode : std::uint8_t {
  serve,        ///< run the server
  check_config, ///< `--check-config`: say what is wrong, then end
  print,        ///< `--help`, `--version`: print `text`, then end
  /// `--list-interfaces`: print `text` and what the server answers, then end
  list_interfaces,
  list_permissions, ///< `--list-permissions`: print them, then end
  /// See actors/node/recovery/commands.hpp. `text` is the option's value.
  recovery_report,
  force_new_cluster,
  reset_password,
  /// `text` is the lifetime of the token.
  create_join_token,
};

/// Settings and what there is to say about them.
struct loaded_settings {
  start_mode mode = start_mode::serve;
  settings values;
  /// One sentence each, with key and place: unknown keys, keys that have no
  /// effect yet. For the log, once it is set up.
  std::vector<std::string> warnings;
  /// What was written for each setting that is obeyed, by its usual name:
  /// tells what has changed since. Never to be shown: there may be secrets.
  std::map<std::string, std::string> given;
  /// The invalid values that do not stop the node, each as "name: cause".
  std::vector<std::string> ignored_values;
  /// The file that was read; empty = none.
  std::string file;
  /// What `print` and `check_config` print, with its newline.
  std::string text;
  /// The directories of `--recover-from`.
  std::vector<std::string> recovery_sources;
};

/// Exit code of the process when settings are wrong.
inline constexpr int settings_exit_code = 2;

/// Reads flags, environment and file, highest first: `--a.b=c` and `-Da.b=c`,
/// flags, environment, the file of `--config` (else conf/application.yml, else
/// conf/application.properties of the working directory, if there), defaults.
/// Error: `invalid_argument`; the message has one line for each wrong value,
/// with key, value, file and line. Reads files, changes nothing.
result<loaded_settings> load_settings(int argc, const char* const* argv,
                                      const process_environment& variables);

/// The same for tools that inspect a running node: skips invalid values and
/// reads no secret files.
result<settings> load_valid_settings(int argc, const char* const* argv,
                                     const process_environment& variables);

} // namespace muster
