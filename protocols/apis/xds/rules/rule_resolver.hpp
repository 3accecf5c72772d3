#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocols/apis/xds/rules/rules.hpp"

namespace muster::xds {

using routing_ptr = std::shared_ptr<const service_routing>;
using routing_map = std::map<service_key, routing_ptr>;

/// Returns nullopt if a service does not exist, and a lower number for an older
/// one. If the function is empty, every service exists.
using service_ages =
    std::function<std::optional<std::uint64_t>(const service_key&)>;

/// Merges a namespace's traffic rules into the xDS routes of each service,
/// following their references. Pure, and used for one resolution.
class rule_resolver {
public:
  explicit rule_resolver(service_ages ages) : ages_(std::move(ages)) {}

  void add(const std::string& source, const rule_document& document);
  /// The services that have a rule.
  std::vector<service_key> services() const;
  /// Routes that cannot be resolved come from the first of `earlier` that has
  /// routes for the service.
  std::map<service_key, service_routing>
  resolve(std::initializer_list<const routing_map*> earlier);

  /// After `resolve`: whether the document has a rule for a service whose
  /// routes are broken, or that they lead to.
  bool affects_broken_routes(const rule_document& document);

  std::vector<problem> problems, notes;
  /// The services that the result depends on.
  std::map<service_key, bool> existence;
  /// The sources of broken routes, and of the rules for their destinations.
  std::set<std::string> broken_sources;
  /// The services whose own routes cannot be resolved.
  std::vector<service_key> broken_services;
  /// Groups of services that match one host name; age decided between them.
  std::set<std::vector<service_key>> rivals;

private:
  struct merged {
    service_rule rule;
    std::string source; ///< of the routes, if there are any
    std::set<std::string> all_sources = {};
  };
  using routings = std::map<service_key, service_routing>;

  std::optional<std::uint64_t> age_of(const service_key& service);
  service_key service_meant_by(const service_key& host);
  void merge(const std::string& source, const service_rule& rule,
             bool is_conflict_an_error);
  const service_rule* rule_of(const service_key& service) const;
  void check_subset(const target& goal) const;
  void expand(target from, bool may_split, std::size_t depth,
              std::size_t& steps, std::vector<target>& to) const;
  void inherit(const target& goal, route& to) const;
  std::vector<route> routes_of(const service_rule& rule);
  void note_broken(const merged& of);
  void check_destinations(routings& all);

  const service_ages ages_;
  std::map<service_key, merged> merged_;
  std::map<std::string, service_key> ambiguous_hosts_; ///< of one document
  std::set<service_key> behind_broken_routes_;
  std::size_t route_bytes_ = 0;
};

} // namespace muster::xds
