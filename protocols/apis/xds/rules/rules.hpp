#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/model/keys.hpp"
#include "protocols/base/filter/literals.hpp"

/// The common model of Istio's and Consul's traffic rules. The parsers admit
/// only values that every xDS client accepts. Plain values, for any thread.
namespace muster::xds {

enum class balancing : std::uint8_t {
  round_robin,
  least_request,
  random,
  ring_hash,
  maglev,
};

/// What consistent hashing reads from a request.
struct hash_input {
  enum class kind : std::uint8_t { header, cookie, parameter, source_address };
  kind from = kind::source_address;
  std::string name = {};
  std::optional<milliseconds> cookie_ttl = {}; ///< if set, the proxy makes one
  std::string cookie_path = {};
  bool is_terminal = false;
  bool operator==(const hash_input&) const = default;
};

struct tcp_keepalive {
  std::optional<std::uint32_t> probes, idle_s, interval_s;
  bool operator==(const tcp_keepalive&) const = default;
};

struct http2_keepalive {
  milliseconds interval{}, timeout{};
  bool operator==(const http2_keepalive&) const = default;
};

/// A new instance gets a growing share of the requests for `window`.
struct slow_start {
  milliseconds window{};
  std::optional<double> aggression = {}, min_percent = {};
  bool operator==(const slow_start&) const = default;
};

using label_map = std::map<std::string, std::string>;

/// Prefers instances by the client's locality. At most one member is not empty.
/// With none, nearer instances are preferred.
struct locality_policy {
  /// Both are patterns such as `region/zone/*`. The first match counts.
  struct distribution {
    std::string from;
    std::map<std::string, std::uint32_t> percents;
    bool operator==(const distribution&) const = default;
  };
  bool is_enabled = true;
  std::vector<distribution> distributions = {};
  label_map next_region = {}; ///< by the client's region
  /// `KEY` or `KEY=VALUE`, most important first.
  std::vector<std::string> priority_labels = {};
  bool operator==(const locality_policy&) const = default;
};

/// How a client treats the instances of a cluster. An absent value is
/// inherited.
struct traffic_policy {
  std::optional<balancing> balancer;
  std::vector<hash_input> hash_inputs;
  std::optional<std::uint32_t> min_ring_size;
  std::optional<slow_start> warmup;
  std::optional<locality_policy> by_locality;

  std::optional<bool> uses_http2, uses_client_protocol;
  std::optional<milliseconds> connect_timeout, idle_timeout,
      max_connection_duration;
  std::optional<std::uint32_t> max_requests_per_connection,
      max_concurrent_streams;
  std::optional<tcp_keepalive> tcp_probes;
  std::optional<http2_keepalive> http2_pings;

  std::optional<std::uint32_t> max_connections, max_pending_requests,
      max_requests, max_retries;

  /// A count of 0 turns that kind of ejection off.
  std::optional<std::uint32_t> consecutive_errors, consecutive_gateway_errors,
      consecutive_local_errors;
  std::optional<bool> splits_local_errors;
  std::optional<std::uint32_t> max_ejection_percent, min_health_percent;
  std::optional<milliseconds> ejection_interval, base_ejection_time;

  bool operator==(const traffic_policy&) const = default;
};

/// `base` with the values that `more` has.
traffic_policy overlaid(traffic_policy base, const traffic_policy& more);

/// Some instances of a service, which become a cluster of their own.
struct subset {
  label_map labels = {};
  std::string filter = {}; ///< in Consul's filter language
  bool is_only_passing = false;
  traffic_policy policy = {};
  bool operator==(const subset&) const = default;
};
using subset_map = std::map<std::string, subset>;

struct text_match {
  enum class kind : std::uint8_t { present, exact, prefix, suffix, regex };
  kind how = kind::present;
  std::string value = {};
  bool operator==(const text_match&) const = default;
};

/// A condition on a header or a query parameter.
struct named_match {
  std::string name;
  text_match value;
  bool is_inverted = false;
  /// As in Consul, an inverted comparison fails if the header is absent.
  bool requires_header = false;

  bool can_match_absence() const { return is_inverted && !requires_header; }
  bool operator==(const named_match&) const = default;
};

struct route_match {
  text_match path{text_match::kind::prefix, ""};
  bool ignores_case = false;
  std::vector<named_match> headers = {}, parameters = {};
  /// These select the clients that get the route.
  label_map source_labels = {};
  std::string source_namespace = {};

  bool depends_on_client() const {
    return !source_labels.empty() || !source_namespace.empty();
  }
  bool operator==(const route_match&) const = default;
};

struct header_edits {
  std::map<std::string, std::string> set, add;
  std::vector<std::string> remove;
  bool operator==(const header_edits&) const = default;
};

struct retry_policy {
  std::uint32_t retries = 0;
  std::optional<milliseconds> per_try_timeout = {};
  std::string conditions = {}; ///< Envoy's, separated by commas
  std::vector<std::uint32_t> status_codes = {};
  std::optional<milliseconds> backoff = {};
  /// If absent, only consistent hashing repeats a request at the same instance.
  std::optional<bool> avoids_previous_hosts = {};
  bool tries_lower_priorities = false;
  bool operator==(const retry_policy&) const = default;
};

/// Where a share of the requests goes.
struct target {
  service_key service;
  std::string subset = {};
  double share = 1;
  bool operator==(const target&) const = default;
};

/// Delays and failures for tests. The shares are from 0 to 1.
struct fault_injection {
  std::optional<milliseconds> delay = {};
  double delay_share = 0;
  std::optional<std::uint32_t> http_status = {}, grpc_status = {};
  double abort_share = 0;
  bool operator==(const fault_injection&) const = default;
};

/// A response that the proxy sends itself.
struct local_response {
  std::uint32_t status = 0;
  std::string body = {};
  /// A redirect replaces those parts of the URL that are not empty.
  bool is_redirect = false;
  std::string scheme = {}, host = {}, path = {};
  std::uint32_t port = 0;
  bool operator==(const local_response&) const = default;
};

struct route {
  std::string origin = {}; ///< its place in the rule, such as `spec.http[1]`
  route_match match = {};
  /// Their shares add up to 1. There are none if `response` is set.
  std::vector<target> targets = {};
  std::optional<local_response> response = {};
  std::vector<target> mirrors = {}; ///< each gets copies of its share
  std::optional<fault_injection> fault = {};
  std::optional<milliseconds> timeout = {}, idle_timeout = {};
  std::optional<retry_policy> retry = {};
  std::string prefix_rewrite = {}, host_rewrite = {};
  header_edits request_headers = {}, response_headers = {};
  /// Set by `rule_set`, from the policies of the targets.
  std::vector<hash_input> hash_inputs = {};
  bool operator==(const route&) const = default;
};

/// What one document says about one service.
struct service_rule {
  service_key service;
  std::vector<route> routes = {};
  traffic_policy policy = {};
  subset_map subsets = {};

  // These apply to every route that targets the service.
  std::vector<target> splits = {};
  std::optional<target> redirect = {};
  std::string default_subset = {};
  std::optional<milliseconds> request_timeout = {};
  bool operator==(const service_rule&) const = default;
};

/// A config or a config entry that has been read.
struct rule_document {
  std::vector<service_rule> rules;
  /// What the document says but has no effect.
  std::vector<std::string> warnings;
  /// What its author should know, but need not correct.
  std::vector<std::string> notes;
  /// Its names are host names, which can have several readings.
  bool names_hosts = false;

  /// The version of the source that was read. Revision 0 stands for the time
  /// before the source existed.
  std::uint64_t revision = 0;
  std::string text = {};
  bool has_history = false; ///< it is a config
};
using document_ptr = std::shared_ptr<const rule_document>;

/// The result of all rules for one service.
struct service_routing {
  /// Empty if all requests go to the service itself.
  std::vector<route> routes;
  traffic_policy policy;
  subset_map subsets;
  std::string source = {}; ///< of the routes
  /// A route leads here, so the clusters must exist even without the service.
  bool is_target = false;
  bool operator==(const service_routing&) const = default;
};

/// A rule or a value that is not in force, for operators.
struct problem {
  std::string source;
  std::string message;
  /// A document, or a rule of it for one service, is not in force.
  bool is_error = false;
  auto operator<=>(const problem&) const = default;
};

} // namespace muster::xds
