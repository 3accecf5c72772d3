#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/base/result.hpp"
#include "protocols/xds/rules/rules.hpp"

namespace muster::xds {

/// The rules of one namespace, and what they mean for each service. An invalid
/// rule is reported, and the last valid one stays in force. Pure; owned by the
/// feed and used on its thread.
class rule_set {
public:
  using routing_ptr = std::shared_ptr<const service_routing>;

  /// `source` names a config or an entry for operators. If two say the same
  /// kind of thing about a service, the first in alphabetical order counts.
  void put(const std::string& source, result<rule_document> read);
  void erase(const std::string& source) { sources_.erase(source); }

  /// Applies the changes of the sources. Returns the services whose routing has
  /// changed.
  std::vector<service_key> resolve();

  /// Null if no rule concerns the service.
  routing_ptr routing_of(const service_key& service) const;
  const std::map<service_key, routing_ptr>& all() const { return routings_; }
  const std::vector<problem>& problems() const noexcept { return problems_; }

private:
  struct source_state {
    std::optional<rule_document> in_force;
    std::string rejection; ///< empty if the newest version is in force
  };
  class resolver;

  std::map<std::string, source_state> sources_;
  std::map<service_key, routing_ptr> routings_;
  std::vector<problem> problems_;
};

} // namespace muster::xds
