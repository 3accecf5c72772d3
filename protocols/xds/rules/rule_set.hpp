#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "actors/core/base/result.hpp"
#include "protocols/xds/rules/rule_resolver.hpp"

namespace muster::xds {

/// A valid version in the history of a source.
struct past_version {
  std::uint64_t order = 0; ///< when it was published
  std::string source;
  /// Null for the version that is in force.
  std::shared_ptr<const rule_document> document;
};

/// The rules of one namespace, and what they mean for each service. An invalid
/// rule is reported, and the last valid one stays in force. Pure. Copies share
/// the documents, and each can be used on another thread.
class rule_set {
public:
  /// `source` names a config or an entry for operators. If two say the same
  /// kind of thing about a service, the first in alphabetical order counts.
  void put(const std::string& source, result<rule_document> read);
  void erase(const std::string& source);

  /// Applies the changes of the sources. Returns the services whose routing has
  /// changed.
  std::vector<service_key> resolve(const service_ages& ages = {});
  /// Whether the last `resolve` asked for this service, and what it found.
  std::optional<bool> existed(const service_key& service) const;

  /// The sources behind the routes that cannot be resolved now.
  std::set<std::string>
  sources_of_broken_routes(const service_ages& ages) const;
  /// What a node would have in force that saw each of these versions. It can
  /// take a while. A source without versions counts as unchanged.
  routing_map replay(const std::set<std::string>& sources,
                     std::vector<past_version> versions,
                     const service_ages& ages) const;
  /// Broken routes then fall back to these, so that all nodes agree.
  void set_replayed(routing_map routings) { replayed_ = std::move(routings); }

  /// Null if no rule concerns the service.
  routing_ptr routing_of(const service_key& service) const;
  const routing_map& all() const { return routings_; }
  const std::vector<problem>& problems() const noexcept { return problems_; }
  const std::vector<problem>& notes() const noexcept { return notes_; }

private:
  struct source_state {
    std::shared_ptr<const rule_document> in_force;
    std::size_t size = 0;
    std::string rejection; ///< empty if the newest version is in force
  };

  void add_sources(rule_resolver& to) const;

  std::map<std::string, source_state> sources_;
  std::size_t size_ = 0;
  routing_map routings_, replayed_;
  std::map<service_key, bool> existence_;
  std::vector<problem> problems_, notes_;
};

} // namespace muster::xds
