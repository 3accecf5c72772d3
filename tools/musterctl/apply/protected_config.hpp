#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include <boost/json/array.hpp>

#include "actors/node/config_folder/file_tree.hpp"
#include "tools/musterctl/apply/report.hpp"
#include "tools/musterctl/client/node_client.hpp"

/// Masks diffs and requests changes where a policy requires that. All calls
/// block, and throw `conflux::stop`.
namespace muster::ctl::gitops {

/// Stands for the diff of a requested deletion.
inline constexpr const char* deletion_text = "The change deletes it.\n";

/// The main port of a node, as the source of one command's policies.
class policy_source {
public:
  /// If `is_optional`, a node that is too old or refuses the caller counts as
  /// having no policy. It still refuses any write that one forbids.
  policy_source(node_client node, bool is_optional)
      : node_(std::move(node)), is_optional_(is_optional) {}

  struct open_change {
    std::string id;
    std::string state;
  };
  /// Returns the rollout that gives some clients another content than the
  /// stored one, if there is one.
  std::optional<open_change> rollout_of(const std::string& api,
                                        const std::string& scope,
                                        const std::string& path);

  /// Warns of the pending changes in `directories` that are not in `outcomes`,
  /// because approving one would make the server differ from the files.
  void warn_of_other_changes(const std::string& api,
                             const config_folder::scope_list& directories,
                             const report& outcomes);

private:
  friend class protected_config;

  /// Throws unless the error can count as having no policy.
  void tolerate(const error& why) const;
  /// Reads the changes that the query selects once, the newest first.
  const boost::json::array& changes(const parameters& query);
  const boost::json::array& open_changes(const std::string& api,
                                         const std::string& scope);

  node_client node_;
  bool is_optional_;
  bool has_warned_ = false;
  std::map<parameters, boost::json::array> changes_;
};

/// A config as its policy sees it.
class protected_config {
public:
  /// `source` must outlive the object.
  protected_config(policy_source& source, const std::string& api,
                   const std::string& scope, std::string path);

  bool needs_request() const noexcept { return needs_request_; }

  /// Hides the secrets in both versions, and returns whether there were any.
  bool mask(std::string& before, std::string& after,
            const std::string& type) const;
  /// Records in the audit log that the real texts are shown.
  void reveal() const;

  struct request {
    std::string action = "PUBLISH"; ///< or `DELETE`, or `SET_SCHEMA`
    std::string content = {};
    std::string type = {};
    std::string message = {};
  };
  struct outcome {
    std::string action; ///< as for `report::add`
    std::string change = {};
    std::string state = {};
  };
  /// Throws if the policy rejects the content.
  void validate(const request& wanted) const;
  /// Requests the change, unless an earlier run has.
  outcome propose(const request& wanted, bool is_dry) const;

private:
  policy_source* source_;
  std::string path_;
  parameters query_;
  bool needs_request_ = false;
  bool has_masks_ = false;
};

} // namespace muster::ctl::gitops
