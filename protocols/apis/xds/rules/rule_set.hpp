#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/core/base/result.hpp"
#include "protocols/apis/xds/rules/rule_resolver.hpp"

namespace muster::xds {

/// A valid version in the history of a source (a config with traffic rules).
struct past_version {
  std::uint64_t order = 0; ///< when it was published
  std::string source;
  /// Null for the version that is in force.
  document_ptr document;
};

/// Why an earlier version of a source is still needed.
enum class version_use : std::uint8_t {
  last_valid,    ///< the current version is invalid
  last_routable, ///< the current version, or its absence, breaks routes
};
/// By use and source.
using version_map = std::map<std::pair<version_use, std::string>, document_ptr>;

/// A namespace's traffic rules, and the resulting xDS routes of each service.
/// An invalid rule is reported, and the last valid one stays in force. Pure.
/// Copies share the documents, and each can be used on another thread.
class rule_set {
public:
  /// `source` names a config or an entry for operators. If two say the same
  /// kind of thing about a service, the first in alphabetical order counts.
  void put(const std::string& source, result<rule_document> read);
  void erase(const std::string& source);
  /// Says that the calls so far have loaded the sources, and not changed them.
  void finish_loading() { replaced_.clear(); }

  /// The earlier versions that the last `resolve` needed. A restarted node
  /// might not find them: only configs have a history, and it is limited.
  const version_map& needed_versions() const noexcept { return needed_; }
  /// Passes in such a version from any node, or removes it if it is null. It
  /// counts unless this node knows a later one.
  void set_stored(version_use use, const std::string& source,
                  document_ptr version);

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
  /// See `rule_resolver::rivals`.
  const std::set<std::vector<service_key>>& rivals() const { return rivals_; }

private:
  struct source_state {
    document_ptr in_force;
    std::size_t size = 0;
    std::string rejection; ///< empty if the newest version is in force
  };

  using documents = std::map<std::string, document_ptr>; ///< by source

  /// These return null if there is none.
  document_ptr stored(version_use use, const std::string& source) const;
  document_ptr valid_version(const std::string& source) const;

  void add_sources(rule_resolver& to) const;
  documents versions_before_breakage(rule_resolver& resolved);
  routing_map recover_routes(rule_resolver& resolved, const service_ages& ages);

  std::map<std::string, source_state> sources_;
  /// The versions before the changes that may have broken routes.
  documents replaced_;
  version_map stored_, needed_;
  std::set<std::vector<service_key>> rivals_;
  std::size_t size_ = 0, stored_size_ = 0;
  routing_map routings_, replayed_;
  std::map<service_key, bool> existence_;
  std::vector<problem> problems_, notes_;
};

} // namespace muster::xds
