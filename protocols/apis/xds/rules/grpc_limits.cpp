#include "protocols/apis/xds/rules/grpc_limits.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "actors/core/base/split.hpp"
#include "protocols/apis/xds/rules/rule_size.hpp"

namespace muster::xds {

namespace {

/// Collects the names of features for one sentence.
class feature_list {
public:
  void add_if(bool is_used, std::string_view name) {
    if (is_used)
      names_.insert(name);
  }

  void report(std::string sentence, std::vector<std::string>& to) const {
    for (const auto name : names_)
      sentence.append(name == *names_.begin() ? "" : ", ").append(name);
    if (!names_.empty())
      to.push_back(std::move(sentence));
  }

private:
  std::set<std::string_view> names_;
};

struct grpc_limits {
  feature_list ignored, unmatched, failing;

  void add(const traffic_policy& of) {
    ignored.add_if(of.consecutive_errors || of.consecutive_gateway_errors
                       || of.consecutive_local_errors || of.min_health_percent,
                   "outlier detection by consecutive errors");
    ignored.add_if(
        of.max_connections || of.max_pending_requests || of.max_retries
            || of.connect_timeout || of.idle_timeout
            || of.max_connection_duration || of.max_requests_per_connection
            || of.max_concurrent_streams || of.tcp_probes || of.http2_pings,
        "connection pool settings other than the request limit");
    ignored.add_if(of.warmup.has_value(), "warmup");
    ignored.add_if(of.balancer == balancing::random, "random load balancing");
    for (const auto& one : of.hash_inputs)
      ignored.add_if(one.from == hash_input::kind::cookie
                         || one.from == hash_input::kind::parameter,
                     "hashing by a cookie or a query parameter");
  }

  void add(const retry_policy& of) {
    static const std::set<std::string_view> statuses{
        "cancelled", "deadline-exceeded", "internal", "resource-exhausted",
        "unavailable"};
    ignored.add_if(of.per_try_timeout.has_value(), "the timeout of one try");
    // gRPC reports a failed connection or a refused stream as unavailable.
    const bool covers_connections = of.conditions.contains("unavailable");
    for (std::string_view rest = of.conditions; !rest.empty();) {
      const auto one = take_until(rest, ',');
      const bool is_covered =
          covers_connections
          && (one == "connect-failure" || one == "refused-stream");
      ignored.add_if(!statuses.contains(one) && !is_covered,
                     "retry conditions that are not gRPC status codes");
    }
  }

  void add(const route& of) {
    if (of.retry && of.retry->retries != 0)
      add(*of.retry);
    ignored.add_if(!of.prefix_rewrite.empty() || !of.host_rewrite.empty(),
                   "rewrites");
    ignored.add_if(of.request_headers != header_edits{}
                       || of.response_headers != header_edits{},
                   "header changes");
    ignored.add_if(!of.mirrors.empty(), "mirrors");
    ignored.add_if(of.idle_timeout.has_value(), "idle timeouts");
    failing.add_if(of.response.has_value(), "a redirect or a direct response");
    unmatched.add_if(!of.match.parameters.empty(), "query parameters");
    for (const auto& one : of.match.headers)
      unmatched.add_if(one.name.starts_with(':') && one.name != ":method",
                       "the authority or another pseudo-header");
    unmatched.add_if(
        std::cmp_greater(std::ranges::count_if(of.match.headers,
                                               &named_match::can_match_absence),
                         doubled_conditions_max),
        "more than three absent headers");
  }
};

} // namespace

std::vector<std::string> grpc_limits_of(const rule_document& document) {
  grpc_limits found;
  for (const auto& rule : document.rules) {
    found.add(rule.policy);
    for (const auto& [name, part] : rule.subsets)
      found.add(part.policy);
    for (const auto& one : rule.routes)
      found.add(one);
  }
  std::vector<std::string> out;
  found.ignored.report("gRPC clients ignore: ", out);
  found.unmatched.report("gRPC clients cannot match: ", out);
  found.failing.report("calls of gRPC clients fail on a route with ", out);
  return out;
}

} // namespace muster::xds
