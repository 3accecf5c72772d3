#pragma once

#include <optional>
#include <string>

#include "tools/musterctl/client/node_client.hpp"

namespace muster::ctl::gitops {

/// A Nacos config as its namespace's policy sees it.
class protected_config {
public:
  /// `node` must outlive the object. If the node does not say otherwise, there
  /// is no policy; it then refuses any write that one forbids.
  protected_config(const node_client& node, const std::string& space,
                   std::string path);

  bool needs_request() const noexcept { return needs_request_; }

  /// Hides the secrets in both versions. Throws `conflux::stop`.
  void mask(std::string& before, std::string& after,
            const std::string& type) const;

  struct request {
    std::optional<std::string> content; ///< none: a deletion
    std::string type;
    std::string message;
  };
  struct outcome {
    std::string action; ///< as for `report::add`
    std::string change = {};
    std::string state = {};
  };
  /// Throws `conflux::stop` if the policy rejects the content.
  void validate(const request& wanted) const;
  /// Requests the change, unless an earlier run has. Throws `conflux::stop`.
  outcome propose(const request& wanted, bool is_dry) const;

private:
  const node_client* node_;
  std::string path_;
  parameters query_;
  bool needs_request_ = false;
  bool has_masks_ = false;
};

} // namespace muster::ctl::gitops
