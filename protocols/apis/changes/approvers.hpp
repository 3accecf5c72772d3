#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "actors/api/node.hpp"
#include "muster/policy.pb.h"

namespace muster::changes {

/// Says whether the accounts that exist now can give the approvals of a policy.
/// Without them, only an emergency can change a config.
class approver_count {
public:
  approver_count(const api::node& node, bool has_accounts);

  /// Returns why they cannot, or an empty text.
  std::string shortage_for(const pb::policies::Policy::Approval& rule) const;

private:
  bool has_accounts_;
  std::map<std::string, std::uint32_t, std::less<>> by_role_;
};

} // namespace muster::changes
