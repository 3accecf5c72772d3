#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/model/keys.hpp"
#include "protocols/frontend/filter/literals.hpp"

/// Traffic rules in one form, whatever they were written in. The readers admit
/// only values that every client accepts. Plain values, for any thread.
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

/// How a client treats the instances of a cluster. An absent value is
/// inherited.
struct traffic_policy {
  std::optional<balancing> balancer;
  std::vector<hash_input> hash_inputs;
  std::optional<std::uint32_t> min_ring_size;
  std::optional<bool> uses_http2;
  std::optional<milliseconds> connect_timeout;

  std::optional<std::uint32_t> max_connections, max_pending_requests,
      max_requests, max_retries;

  std::optional<std::uint32_t> consecutive_errors, max_ejection_percent;
  std::optional<milliseconds> ejection_interval, base_ejection_time;

  bool operator==(const traffic_policy&) const = default;
};

/// `base` with the values that `more` has.
traffic_policy overlaid(traffic_policy base, const traffic_policy& more);

/// Some instances of a service, which become a cluster of their own.
struct subset {
  std::map<std::string, std::string> labels = {};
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
  bool operator==(const named_match&) const = default;
};

struct route_match {
  text_match path{text_match::kind::prefix, ""};
  bool ignores_case = false;
  std::vector<named_match> headers = {}, parameters = {};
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
  bool operator==(const retry_policy&) const = default;
};

/// Where a share of the requests goes.
struct target {
  service_key service;
  std::string subset = {};
  double share = 1;
  bool operator==(const target&) const = default;
};

struct route {
  route_match match = {};
  std::vector<target> targets = {}; ///< their shares add up to 1
  std::optional<milliseconds> timeout = {}, idle_timeout = {};
  std::optional<retry_policy> retry = {};
  std::string prefix_rewrite = {};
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
};

/// A config or a config entry that has been read.
struct rule_document {
  std::vector<service_rule> rules;
  /// What the document says but has no effect.
  std::vector<std::string> warnings;
};

/// The result of all rules for one service.
struct service_routing {
  /// Empty if all requests go to the service itself.
  std::vector<route> routes;
  traffic_policy policy;
  subset_map subsets;
  bool operator==(const service_routing&) const = default;
};

/// A rule or a value that is not in force, for operators.
struct problem {
  std::string source;
  std::string message;
  auto operator<=>(const problem&) const = default;
};

} // namespace muster::xds
