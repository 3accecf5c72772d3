#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include "actors/core/base/result.hpp"
#include "protocols/apis/xds/rules/rule_set.hpp"

namespace muster::api {
class node;
} // namespace muster::api

namespace muster::xds {

/// The revisions of a namespace's configs with Istio traffic rules, by data ID.
using config_revisions = std::map<std::string, std::uint64_t>;

/// A rule config that is new or has changed.
struct changed_config {
  std::string data_id;
  result<rule_document> read;
  /// If that is invalid: the newest valid version in the config's history, so
  /// that all nodes agree on the rule in force, also after a restart.
  std::optional<rule_document> last_valid = {};
  /// The history proves that no version was ever valid.
  bool was_never_valid = false;
};

struct rule_configs {
  config_revisions revisions;
  std::vector<changed_config> changed;
  std::size_t size = 0; ///< of the documents
  /// The configs cannot even be listed, so none counts as changed.
  bool are_too_many = false;
};

/// Pure. It can take tens of milliseconds.
result<rule_document> read_config_version(std::string_view content,
                                          std::uint64_t revision,
                                          std::string_view space,
                                          std::string_view domain_suffix);

/// Reads the rule configs of a namespace that differ from `known`. It needs no
/// leader. On a thread with an actor bridge.
boost::asio::awaitable<result<rule_configs>>
read_rule_configs(api::node& node, std::string space, config_revisions known,
                  std::string domain_suffix);

/// The recent valid versions of these configs, as many as fit into the size
/// limit of a namespace.
boost::asio::awaitable<result<std::vector<past_version>>>
read_rule_histories(api::node& node, std::string space,
                    std::vector<std::string> data_ids,
                    std::string domain_suffix);

} // namespace muster::xds
